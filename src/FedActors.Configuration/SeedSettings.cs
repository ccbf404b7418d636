using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

/// <summary>A seed process as its configuration describes it: the section <c>seed-node</c> and the run that it leads.</summary>
internal sealed record SeedOptions
{
    /// <summary>The run, which every seed of the federation has to describe alike.</summary>
    public required FederationOptions Federation { get; init; }

    /// <summary>No setting: the seed rehearses a take-over within another seed's process. It joins no cluster and exports nothing.</summary>
    public bool IsRehearsal { get; init; }

    /// <summary>The same file with the defaults of earlier releases, for a run that began under those; null if they are the same.</summary>
    public FederationOptions? WithEarlierDefaults { get; init; }

    public required string Kit { get; init; }

    public string Listen { get; init; } = "0.0.0.0:7443";

    public string? Advertise { get; init; }

    public required string Store { get; init; }

    public required string State { get; init; }

    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>Seeds of the federation above; none where this one is no region.</summary>
    public IReadOnlyList<string> Upstream { get; init; } = [];

    public required string UpstreamKit { get; init; }

    public bool AskAllCentres { get; init; }

    public bool SaysCohort { get; init; }

    public bool SaysQuorum { get; init; }

    public LeadershipOptions Lease { get; init; } = new();

    public ServerLimits Limits { get; init; } = new();

    public int ModelsKept { get; init; } = 10;

    public bool ExitWhenRunEnds { get; init; }

    /// <summary>Akka.NET's own settings for the process's part in the cluster, as JSON.</summary>
    public string Akka { get; init; } = "{}";

    public LogOptions Log { get; init; } = new();

    /// <summary>What the file sets without effect, for the log.</summary>
    public IReadOnlyList<IneffectiveSetting> Ineffective { get; init; } = [];
}

/// <summary>Reads a seed's configuration: the section <c>seed-node</c> and all settings of the run.</summary>
internal static class SeedReader
{
    /// <summary>Reads it; sections of the simulator are passed over, unknown settings are refused.</summary>
    /// <exception cref="HoconException">A setting is wrong; the message names the place, the setting, what is allowed and the fix.</exception>
    public static SeedOptions Read(ConfigSection root)
    {
        SeedOptions options = SeedSettings.Section.Read(root.Section("seed-node"), SeedSettings.Defaults with { Akka = AkkaSettings.Read(root) });

        // A region trains as the run above says; other defaults would only change the identity of its stored runs.
        if (root.HasValue("data.sql.query"))
        {
            throw root.Error("data.sql.query", SqlSettings.OnlyAtSites);
        }

        options = options with { Federation = options.Upstream.Count > 0 ? FederationReader.ReadAsEarlierSeed(root) : FederationReader.Read(root) };
        options = options with { WithEarlierDefaults = TableTraining.WasOtherForSeed(root) ? FederationReader.ReadAsEarlierSeed(root) : null };
        ConfigSection run = root.Section("run");
        options = options with { SaysCohort = run.HasValue("cohort"), SaysQuorum = run.HasValue("uploads-min") };
        HostSettings.RejectUnknown(root);
        return options with { Ineffective = IneffectiveSettings.InSeed(root, options) };
    }
}

internal static class SeedSettings
{
    private const string Sqlite = "sqlite:";

    private static readonly TimeSpan LeaseMin = TimeSpan.FromMilliseconds(100), LeaseMax = TimeSpan.FromMinutes(10), RenewUsual = TimeSpan.FromMilliseconds(750);

    // The one seed of an embedded store has nobody to give way to: however slow its machine is, stepping down would only cost rounds.
    private static readonly LeadershipOptions Embedded = new() { TimeToLive = TimeSpan.FromMinutes(2) };

    private static readonly SettingType<TimeSpan> Pause = Duration(LeaseMin / 10, LeaseMax);

    private static readonly SettingScope Regions = SettingScope.Of(SettingPlace.Region) with { Advice = _ => "seed-node.upstream makes a seed that of a region." };

    private static readonly SettingType<string> Store = Text with { Read = ReadStore };

    private static readonly SettingSection<LeadershipOptions> Lease = new SettingSection<LeadershipOptions>()
        .Set("ttl", Duration(LeaseMin, LeaseMax), o => o.TimeToLive,
            "How long the lease lasts by the store's clock unless it is renewed: how long a leader that hangs, or is cut off, is waited for. One that is known to "
            + "be dead is not waited for. null is 3 s, and 2 min with sqlite, whose one seed has nobody to give way to.", usual: "null")
        .Then((_, o) => o with { DemoteAfter = o.TimeToLive * 0.75, RenewInterval = o.TimeToLive / 4 < RenewUsual ? o.TimeToLive / 4 : RenewUsual })
        .Set("demote", Pause, o => o.DemoteAfter,
            "So long after its last renewal the leader stops deciding by itself; less than ttl. null is three quarters of it.", usual: "null")
        .Set("renew", Pause, o => o.RenewInterval,
            "How often the leader renews; at most half of demote, so that one slow answer of the store costs nothing. null is a quarter of ttl, at most 750 ms.", usual: "null")
        .Then((section, o) => o.DemoteAfter < o.TimeToLive
            ? o
            : throw section.Error("demote",
                $"found {Show(o.DemoteAfter)}, not less than seed-node.lease.ttl ({Show(o.TimeToLive)}): a leader would decide after its lease has ended; "
                + $"wanted is less, for example three quarters: {Show(o.TimeToLive * 0.75)}."))
        .Then((section, o) => o.RenewInterval <= o.DemoteAfter / 2
            ? o
            : throw section.Error("renew",
                $"found {Show(o.RenewInterval)}, more than half of seed-node.lease.demote ({Show(o.DemoteAfter)}): one renewal that is lost would cost the leader its lease; "
                + $"wanted is less, for example a third: {Show(o.DemoteAfter / 3)}."));

    public static SeedOptions Defaults { get; } = new() { Federation = FederationSettings.Defaults, Kit = ".", Store = "sqlite:store", State = "state", UpstreamKit = "upstream" };

    public static SettingSection<SeedOptions> Section { get; } = new SettingSection<SeedOptions>()
        .Set("kit", HostSettings.Place, o => o.Kit,
            "The directory with this seed's certificate and key, the federation's roots and its list of revoked certificates, from fedactors provision.")
        .Set("listen", HostSettings.Endpoint, o => o.Listen,
            "The address and port to listen on: 0.0.0.0 is all IPv4 addresses of the machine, \"[::]:7443\" its IPv6 addresses too, 127.0.0.1 only itself. Port 0 "
            + "takes a free one.")
        .Set("advertise", HostSettings.AddressOrNull, o => o.Advertise,
            "The https address that nodes and other seeds dial; null takes the first host name of the certificate and the port of listen.")
        .Set("store", Store, o => o.Store,
            "Where rounds, lease, members and models are kept. sqlite:DIRECTORY serves one seed; postgres://USER@HOST:PORT/DATABASE serves several, which take over "
            + "from each other. The password may stand in ${?FEDACTORS_STORE_PASSWORD} or in libpq's ~/.pgpass, not in this file. A database on another machine must "
            + "show a certificate for its name, issued by a root in $PGSSLROOTCERT or ~/.postgresql/root.crt (sslmode=verify-full); on this machine encryption is up "
            + "to it. ?sslmode=disable|allow|prefer|require|verify-ca|verify-full at the address's end asks for another: with less than verify-full whoever sits on "
            + "the way can read and change everything.")
        .Set("state", HostSettings.Place, o => o.State,
            "A directory of this machine for updates on their way in and for copies of models. Losing it costs time, no rounds.")
        .Set("seeds", HostSettings.Addresses, o => o.Seeds,
            "The https addresses of the other seeds, which nodes are told; those that hold the lease are found without it.")
        .Set("upstream", HostSettings.AddressOrSeveral, o => o.Upstream,
            "The https address of a seed of another federation, or a list of several, of which this one is a region: in the run there it is one centre, whose update is "
            + "the sum of its own centres' updates. Models, the run's seed and how centres train come from there. null: a federation of its own.")
        .Set("upstream-kit", HostSettings.Place, o => o.UpstreamKit,
            "The directory with the region's kit for the federation above, which the operator there makes as that of a node. All seeds of the region have the same.")
            .In(Regions)
        .Set("ask-all-centres", Flag, o => o.AskAllCentres,
            "true: a region asks all its centres in each round, whatever run.cohort says. For a region with the file of the run above, whose cohort counts the nodes "
            + "there. A run that has begun goes on when this changes.").In(Regions)
        .Then((_, o) => o with { Lease = o.Store.StartsWith("postgres", StringComparison.Ordinal) ? new LeadershipOptions() : Embedded })
        .Section("lease", Lease, o => o.Lease)
        .Section("limits", SeedLimitSettings.Section, o => o.Limits,
            "What peers may do. Honest ones should never notice these limits; beyond them whoever asks is told in words, or cut off.")
        .Set("models-kept", Whole(2, 1_000_000), o => o.ModelsKept, "How many committed models stay in the store, 2 or more; their records stay all.")
        .Set("exit-when-run-ends", Flag, o => o.ExitWhenRunEnds,
            "true: the process ends when the run has ended. false: it goes on answering questions about it.")
        .Section("log", HostSettings.Log, o => o.Log);

    private static string ReadStore(ConfigSection section, string name, string usual)
    {
        string text = section.String(name, usual);
        if (text.StartsWith(Sqlite, StringComparison.Ordinal) && text.Length > Sqlite.Length)
        {
            return Sqlite + Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf(name)), text[Sqlite.Length..]);
        }

        return text.StartsWith("postgres://", StringComparison.Ordinal) || text.StartsWith("postgresql://", StringComparison.Ordinal)
            ? text
            : throw section.Error(name,
                "found neither of the two kinds of store; wanted is sqlite:DIRECTORY for one seed, for example sqlite:store, or postgres://USER@HOST/DATABASE for several.");
    }

    private static string Show(TimeSpan span) => $"{span.TotalSeconds:0.###} s";
}
