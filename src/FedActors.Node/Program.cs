FedActors.Daemon.RedirectedOutput.UseUtf8();
return (int)NodeProgram.Run(args);
