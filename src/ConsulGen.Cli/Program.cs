using ConsulGen.Cli;

// Nearly every command needs them, and parsing the command line takes about as long.
_ = Task.Run(Compilation.LoadTables);

return CommandRunner.Run(args, CliContext.ForConsole());
