namespace FedActors.Simulation.Cluster;

/// <summary>
/// Schedules when each site is available: late joiners, permanent departures, day-night cycles and the trace file.
/// </summary>
internal sealed class Attendance(SimulatedCluster cluster)
{
    private readonly HashSet<int> _notYetThere = [];
    private readonly HashSet<int> _asleep = [];
    private readonly HashSet<int> _goneForGood = [];

    /// <summary>Whether the given site is available now, so that its process may be started.</summary>
    public bool Allows(ClientId client) =>
        cluster.MayHave(client) && !cluster.Cues.IsAway(client)
        && !_notYetThere.Contains(client.Value) && IsAwake(client)
            && !_goneForGood.Contains(client.Value)
        && cluster.Options.Devices.Sites.GetValueOrDefault(client.Value)?.Machine.IsUpAt(
            TimeSpan.FromMicroseconds(cluster.Loop.Microseconds)) != false;

    /// <summary>Whether the site's day-night cycle or the trace has its device on.</summary>
    public bool IsAwake(ClientId client) => !_asleep.Contains(client.Value);

    /// <summary>Schedules all availability changes. Call it before the first process starts.</summary>
    public void Begin()
    {
        ScheduleAvailability();
        foreach ((int number, FleetSite site) in cluster.Options.Devices.Sites)
        {
            var client = new ClientId(number);
            foreach ((TimeSpan at, bool isUp) in site.Machine.ListChanges())
            {
                cluster.Loop.After(
                    at, isUp ? () => cluster.BootIfNone(client) : () => cluster.YoungestOf(client)?.Crash(silently: false));
            }
        }

        if (cluster.Options.Membership is { } membership)
        {
            ScheduleMembership(membership);
        }

        if (cluster.Options.Vanish is { Probability: > 0, Interval: { } interval })
        {
            foreach (ClientId client in Enumerable.Range(0, cluster.Centres).Select(site => new ClientId(site)))
            {
                var random = new SeededRandom(cluster.Options.Run.Seed, 2, client.Value, RandomPurpose.Membership);
                ScheduleVanishing(client, interval, random);
            }
        }
    }

    /// <summary>Decides whether the site vanishes in the interval that begins now, and then considers the next one.</summary>
    private void ScheduleVanishing(ClientId client, TimeSpan interval, SeededRandom random)
    {
        VanishOptions vanish = cluster.Options.Vanish;
        if (!random.NextBool(vanish.Probability))
        {
            cluster.Loop.After(interval, () => ScheduleVanishing(client, interval, random));
            return;
        }

        TimeSpan delay = interval * random.NextDouble();
        cluster.Loop.After(delay, () =>
        {
            cluster.YoungestOf(client)?.Crash();
            cluster.StayAway(client, vanish.ReturnsAfter);
        });
        cluster.Loop.After(delay + vanish.ReturnsAfter, () => ScheduleVanishing(client, interval, random));
    }

    private void ScheduleMembership(MembershipOptions membership)
    {
        TimeSpan span = membership.JoinsUntil - membership.JoinsFrom;
        int joiners = cluster.Centres - membership.Initial;
        for (int i = 0; i < joiners; i++)
        {
            var client = new ClientId(membership.Initial + i);
            _notYetThere.Add(client.Value);
            cluster.Loop.After(membership.JoinsFrom + (span * ((double)i / Math.Max(1, joiners - 1))), () => Join(client));
        }

        var random = new SeededRandom(cluster.Options.Run.Seed, 0, 0, RandomPurpose.Membership);
        for (int centre = 0; centre < cluster.Centres; centre++)
        {
            if (random.NextBool(membership.LeaveShare))
            {
                var client = new ClientId(centre);
                cluster.Loop.After(membership.JoinsFrom + (span * random.NextDouble()), () => LeaveForGood(client));
            }
        }
    }

    private void Join(ClientId client)
    {
        _notYetThere.Remove(client.Value);
        cluster.BootIfNone(client);
    }

    private void LeaveForGood(ClientId client)
    {
        _goneForGood.Add(client.Value);
        cluster.YoungestOf(client)?.Leave();
    }

    /// <summary>Schedules only the day-night cycles or the trace.</summary>
    public void ScheduleAvailability()
    {
        DeviceOptions devices = cluster.Options.Devices;
        if (devices.Availability == AvailabilityKind.Trace)
        {
            _asleep.UnionWith(AvailabilityTrace.FindDownAtStart(devices.Trace));
            new TracePlayer(cluster.Loop, devices.Trace, SetUp).Begin();
        }
        else if (devices.Availability == AvailabilityKind.DayNight && devices.AwakeShare < 1)
        {
            var random = new SeededRandom(cluster.Options.Run.Seed, 1, 0, RandomPurpose.Membership);
            for (int centre = 0; centre < cluster.Centres; centre++)
            {
                BeginDay(new ClientId(centre), random.NextDouble(), devices);
            }
        }
    }

    /// <summary>
    /// Starts a site's first day-night cycle. Depending on the cycle's phase, the site is either available now or unavailable
    /// until its next daytime period.
    /// </summary>
    private void BeginDay(ClientId client, double phase, DeviceOptions devices)
    {
        if (phase < devices.AwakeShare)
        {
            UpUntil(devices.Period * (devices.AwakeShare - phase), client, devices);
        }
        else
        {
            _asleep.Add(client.Value);
            cluster.Loop.After(devices.Period * (1 - phase), () => Wake(client, devices));
        }
    }

    private void UpUntil(TimeSpan dusk, ClientId client, DeviceOptions devices) => cluster.Loop.After(dusk, () =>
    {
        SetUp(client, false);
        cluster.Loop.After(devices.Period * (1 - devices.AwakeShare), () => Wake(client, devices));
    });

    private void Wake(ClientId client, DeviceOptions devices)
    {
        SetUp(client, true);
        UpUntil(devices.Period * devices.AwakeShare, client, devices);
    }

    private void SetUp(ClientId client, bool up)
    {
        bool hasChanged = up ? _asleep.Remove(client.Value) : _asleep.Add(client.Value);
        if (!up)
        {
            cluster.YoungestOf(client)?.Crash();
        }
        else if (!cluster.Options.OnDemand)
        {
            cluster.BootIfNone(client);
        }

        if (hasChanged && cluster.Options.OnDemand)
        {
            cluster.FirstRun.Leader?.ReportSwitch(client, up);
        }
    }
}
