namespace FedActors.Seed.Leadership;

internal static class LeadershipLines
{
    public static void Say(ILogger log, LeadershipEvent happened)
    {
        switch (happened)
        {
            case LeadershipEvent.Led led:
                log.Event(LogLevel.Information, "leads", $"this seed leads, epoch {led.Epoch}", ("epoch", led.Epoch.Value));
                break;
            case LeadershipEvent.SteppedDown down:
                log.Event(LogLevel.Warning, "stepped-down", $"this seed node is no longer the leader (epoch {down.Epoch}): "
                    + $"{down.Reason}", ("epoch", down.Epoch.Value), ("reason", down.Reason));
                break;
            case LeadershipEvent.Followed followed:
                log.Event(LogLevel.Information, "follows", $"seed node {followed.Leader.Name} is the leader at "
                    + $"{followed.Address}, epoch {followed.Epoch}; this seed node is a standby",
                    ("leader", followed.Leader.Name), ("address", followed.Address), ("epoch", followed.Epoch.Value));
                break;
            case LeadershipEvent.LeaderLost lost:
                log.Event(LogLevel.Warning, "leader-lost", $"lost the leader of epoch {lost.Epoch}: "
                    + $"{lost.Reason}", ("epoch", lost.Epoch.Value), ("reason", lost.Reason));
                break;
            case LeadershipEvent.StoreLost { IsUnconfirmed: true } lost:
                log.Event(LogLevel.Warning, "store-unconfirmed", $"{lost.Reason} Nothing is announced or released until a later "
                    + "write is confirmed, and a leader steps down. This seed node keeps trying.", ("reason", lost.Reason));
                break;
            case LeadershipEvent.StoreLost lost:
                log.Event(LogLevel.Warning, "store-lost", $"{lost.Reason} No round is committed until the store is available "
                    + "again, and a leader steps down when its lease expires. This seed node tries to reconnect at least once "
                    + "a second.",
                    ("reason", lost.Reason));
                break;
            case LeadershipEvent.StoreBack back:
                log.Event(LogLevel.Information, "store-back", $"the store is reachable again after {back.Tries} "
                    + "attempts", ("tries", back.Tries));
                break;
            case LeadershipEvent.StoreWentBack reset:
                log.Event(LogLevel.Error, "store-went-back",
                    $"the store is at epoch {reset.Found} but earlier reported epoch {reset.Seen}: it was reset or restored "
                    + $"from a backup. There is no leader until the store reaches epoch {reset.Seen} again; restart the seed "
                    + "nodes if the restore was intended.",
                    ("seen", reset.Seen.Value), ("found", reset.Found.Value));
                break;
            case LeadershipEvent.Waits waits:
                log.Event(LogLevel.Warning, "waits", "this seed node will not claim leadership for "
                    + $"{waits.Wait.TotalSeconds:0.#} s: {waits.Reason}", ("seconds", waits.Wait.TotalSeconds), ("reason", waits.Reason));
                break;
        }
    }
}
