FedActors.Daemon.RedirectedOutput.UseUtf8();
FedActors.Cli.Cluster.SystemRoots.HideFrom(args);
return CommandLine.Run(args);
