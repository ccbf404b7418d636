namespace FedActors.Simulation.Cluster;

/// <summary>Starts and ends each kind of fault in a simulated world.</summary>
internal static class FaultScript
{
    /// <summary>Injects the fault now, and schedules its end if it is temporary.</summary>
    public static void Strike(SimulatedCluster cluster, Fault fault)
    {
        if (cluster.FaultsAreOver)
        {
            return;
        }

        cluster.CountFault(fault);
        if (fault.Kind.StrikesCentre())
        {
            StrikeCentre(cluster, fault);
        }
        else if (fault.Kind.StrikesRun())
        {
            StrikeRun(cluster.Runs[fault.Target], fault);
        }
        else if (fault.Kind is FaultKind.Storm or FaultKind.SessionsCut or FaultKind.JournalDoubt or >= FaultKind.StoreOutage)
        {
            StrikeAll(cluster, fault);
        }
        else
        {
            SeedFaults.Strike(cluster, fault);
        }
    }

    private static void StrikeCentre(SimulatedCluster cluster, Fault fault)
    {
        var client = new ClientId(fault.Target);
        SiteProcess? process = cluster.YoungestOf(client);
        switch (fault.Kind)
        {
            case FaultKind.CentreCrash:
                // In half of the crashes the whole machine fails, so its connections are not closed.
                process?.Crash(silently: fault.IsEven);
                cluster.BootLater(client, fault.Duration);
                break;
            case FaultKind.CentreLeave:
                process?.Leave();
                cluster.BootLater(client, fault.Duration);
                break;
            case FaultKind.CentreTwin: cluster.Boot(client); break;
            case FaultKind.CentrePoison when process is not null: process.PoisonNext = true; break;
            case FaultKind.CentreForgery when process is not null: process.ForgeNext = true; break;
            case FaultKind.CentreQueue: cluster.Network.Queues.Congest(client.Value, fault.Duration); break;
            case FaultKind.CentreCut or FaultKind.CentreDeaf or FaultKind.CentreMute:
                Cut(cluster, client, fault.Kind.Silences(), fault.Duration);
                break;
        }
    }

    private static void StrikeRun(SimulatedRun run, Fault fault)
    {
        switch (fault.Kind)
        {
            case FaultKind.RunStop: run.Request(RunWish.Stop); break;
            case FaultKind.RunFailure: run.IsTrainerBroken = true; break;
            case FaultKind.RunPause:
                run.Pauses++;
                run.Request(RunWish.Pause);
                run.Cluster.Loop.After(fault.Duration, () =>
                {
                    // After the chaos test has cleared all faults, the test itself resumes paused runs, so do not resume the
                    // run here.
                    if (--run.Pauses == 0 && !run.Cluster.FaultsAreOver)
                    {
                        run.Request(RunWish.Run);
                    }
                });
                break;
        }
    }

    private static void StrikeAll(SimulatedCluster cluster, Fault fault)
    {
        SimulatedStore store = cluster.Store;
        long endsAt = cluster.Loop.Microseconds + (fault.Duration.Ticks / TimeSpan.TicksPerMicrosecond);
        switch (fault.Kind)
        {
            case FaultKind.SessionsCut:
                foreach (SeedLane lane in cluster.Seeds.SelectMany(seed => seed.Process?.Lanes ?? []))
                {
                    lane.Hub.BreakAll();
                }

                break;
            case FaultKind.Storm: Storm(cluster, fault.Duration); break;
            case FaultKind.JournalDoubt: Doubt(cluster, fault.Duration); break;
            case FaultKind.StoreOutage:
                store.Outages++;
                cluster.Loop.After(fault.Duration, () => store.Outages = Math.Max(0, store.Outages - 1));
                break;
            case FaultKind.StoreFull:
                store.Fulls++;
                cluster.Loop.After(fault.Duration, () => store.Fulls = Math.Max(0, store.Fulls - 1));
                break;
            case FaultKind.StoreStall: store.StallUntil(endsAt); break;
            case FaultKind.StoreRestart:
                store.Crash();
                store.Outages++;
                cluster.Loop.After(fault.Duration, () => store.Outages = Math.Max(0, store.Outages - 1));
                break;
            case FaultKind.StoreClockJump: store.Clock.Jump(fault.Target % 2 == 0 ? fault.Duration : -fault.Duration); break;
        }
    }

    private static void Cut(SimulatedCluster cluster, ClientId client, LinkDirection direction, TimeSpan duration)
    {
        cluster.Network.Cut(client.Value, direction);
        cluster.Loop.After(duration, () => cluster.Network.Mend(client.Value, direction));
    }

    private static void Storm(SimulatedCluster cluster, TimeSpan duration)
    {
        NetworkOptions calm = cluster.Options.Network;
        cluster.Network.Become(calm with { Loss = 0.6, Duplication = 0.3, Reorder = 0.5, Latency = calm.Latency * 10 });
        cluster.Storms++;
        cluster.Loop.After(duration, () =>
        {
            if (--cluster.Storms == 0 && !cluster.FaultsAreOver)
            {
                cluster.Network.Become(calm);
            }
        });
    }

    private static void Doubt(SimulatedCluster cluster, TimeSpan duration)
    {
        JournalFaultOptions calm = cluster.Options.Journal;
        cluster.Store.Journals.ForEach(journal => journal.Faults = calm with { UnknownShare = 0.7 });
        cluster.Doubts++;
        cluster.Loop.After(duration, () =>
        {
            if (--cluster.Doubts == 0 && !cluster.FaultsAreOver)
            {
                cluster.Store.Journals.ForEach(journal => journal.Faults = calm);
            }
        });
    }
}
