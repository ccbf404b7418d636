namespace FedActors.Simulation.Chaos;

/// <summary>A leader's route for announcements. It passes on what the sites say, and answers their long polls.</summary>
internal sealed class ModelledAnnouncer(LifecycleCluster cluster, ModelledLeader leader)
{
    private static readonly TimeSpan PollMax = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, int> _versions = new() { [""] = cluster.NextVersion() };
    private readonly List<LongPoll> _polls = [];

    /// <summary>Gives the announcement at an address a new version.</summary>
    public void Announce(string address)
    {
        _versions[address] = cluster.NextVersion();
        foreach (LongPoll poll in _polls.FindAll(poll => poll.Address == address))
        {
            Finish(poll);
        }
    }

    public void Answer(SiteLink site, string address, SiteMessage message, Action<ModelledAnnouncement?> reply)
    {
        leader.LaneAt(address)?.Hear(site, message);
        ModelledAnnouncement present = Describe(site, address);
        if (message is not SiteMessage.Ask ask || ask.Known != present.Version || present.Ending is not null)
        {
            reply(present);
            return;
        }

        var poll = new LongPoll(site, address, reply);
        _polls.Add(poll);
        cluster.Polls.After(PollMax, () => Finish(poll));
    }

    private void Finish(LongPoll poll)
    {
        if (_polls.Remove(poll))
        {
            poll.Reply(leader.IsAlive ? Describe(poll.Site, poll.Address) : null);
        }
    }

    private ModelledAnnouncement Describe(SiteLink site, string address)
    {
        int version = _versions.GetValueOrDefault(address);
        if (leader.LaneAt(address) is not { } lane)
        {
            string? ending = address.Length > 0 ? "the run has ended" : null;
            return new(address, "Ended", version, AnnouncementKind.End) { Ending = ending };
        }

        AnnouncementKind kind = lane.Step == RunStep.Score ? AnnouncementKind.Epilogue : AnnouncementKind.Step;
        return new(lane.Run.Name, lane.Step?.ToString() ?? "Wait", version, kind)
        {
            IsDescribed = true, Run = lane.Run, RunStep = lane.Step, Description = lane.Description,
            LacksDescription = !lane.HasDescription(site),
        };
    }

    private sealed record LongPoll(SiteLink Site, string Address, Action<ModelledAnnouncement?> Reply);
}
