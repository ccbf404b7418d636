FedActors.Daemon.RedirectedOutput.UseUtf8();
return (int)SeedProgram.Run(args);
