FedActors.Cli.Cluster.SystemRoots.HideFrom(args);
return CommandLine.Run(args);
