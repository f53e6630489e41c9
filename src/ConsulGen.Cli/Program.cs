using ConsulGen.Cli;

var context = CliContext.ForConsole();
StandardStream.ReserveDescriptors();
return CommandRunner.Run(args, context);
