using ConsulGen.Cli;

var context = CliContext.ForConsole();
StandardStream.KeepPlaces();
return CommandRunner.Run(args, context);
