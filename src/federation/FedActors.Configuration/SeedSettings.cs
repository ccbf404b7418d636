using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

/// <summary>The configuration of a seed node: the <c>seed-node</c> section and the run that it leads.</summary>
internal sealed record SeedOptions
{
    /// <summary>The run. All seed nodes of a federation must configure it identically.</summary>
    public required FederationOptions Federation { get; init; }

    /// <summary>
    /// Whether the file describes a run. If not, <see cref="Federation"/> has only the settings of the process.
    /// </summary>
    public bool HasRun { get; init; } = true;

    public IReadOnlyList<string> Sites { get; init; } = [];

    public TimeSpan? Retention { get; init; }

    /// <summary>
    /// Whether this instance exists only to rehearse a failover inside another seed node's process. Such an instance joins no
    /// cluster and exports nothing. This is not a setting.
    /// </summary>
    public bool IsRehearsal { get; init; }

    /// <summary>Replaces the clock that times the runs' waits, so that a test decides when one expires. Not a setting.</summary>
    public Func<Instant>? WaitClock { get; init; }

    /// <summary>
    /// The run's options with each set of defaults that earlier releases had, read on demand. They are used to resume a run that
    /// such a release started.
    /// </summary>
    public IEnumerable<FederationOptions> WithEarlierDefaults { get; init; } = [];

    public required string Kit { get; init; }

    public string Listen { get; init; } = "0.0.0.0:7443";

    public string? Advertise { get; init; }

    public required string Store { get; init; }

    public required string State { get; init; }

    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>The seed nodes of the parent federation; empty unless this federation is a region.</summary>
    public IReadOnlyList<string> Upstream { get; init; } = [];

    public required string UpstreamKit { get; init; }

    public bool AskAllCentres { get; init; }

    public bool SaysCohort { get; init; }

    public bool SaysQuorum { get; init; }

    public bool SaysEncryption { get; init; }

    public LeadershipOptions Lease { get; init; } = new();

    public ServerLimits Limits { get; init; } = new();

    public int ModelsKept { get; init; } = 10;

    public bool ExitWhenRunEnds { get; init; }

    /// <summary>The Akka.NET settings of the process's cluster actor system, as JSON.</summary>
    public string Akka { get; init; } = "{}";

    public LogOptions Log { get; init; } = new();

    /// <summary>The settings in the file that have no effect, to be logged as warnings.</summary>
    public IReadOnlyList<IneffectiveSetting> Ineffective { get; init; } = [];
}

/// <summary>Reads a seed node's configuration: the <c>seed-node</c> section and all settings of the run.</summary>
internal static class SeedReader
{
    /// <summary>Reads the configuration. Simulator sections are skipped and unknown settings are rejected.</summary>
    /// <exception cref="HoconException">
    /// A setting is invalid. The message gives the location, the setting, the allowed values and the fix.
    /// </exception>
    public static SeedOptions ReadSeed(this FederationReader reader, ConfigSection root, StrategyCatalogue? installed = null)
    {
        SeedOptions options = SeedSettings.Section.Read(root.Section("seed-node"), SeedSettings.Defaults with { Akka = AkkaSettings.Read(root) });
        reader.Module.CheckSeed(root);

        // A region's file is read with the defaults of earlier releases. Its training settings come from the parent run, so
        // newer defaults would only change the identity of its stored runs.
        options = options with
        {
            Federation = options.Upstream.Count > 0
                ? reader.ReadAsEarlierSeed(root, installed) : reader.Read(root, rules: null, installed),
            WithEarlierDefaults = ReadWithEarlierDefaults(reader, root, installed),
        };
        ConfigSection run = root.Section("run");
        options = options with
        {
            SaysCohort = run.HasValue("cohort"), SaysQuorum = run.HasValue("uploads-min"),
            SaysEncryption = root.HasValue("aggregation.encryption"),
        };
        options = options with { HasRun = reader.DescribesRun(root) };
        HostSettings.RejectUnknown(root);
        return options with { Ineffective = IneffectiveSettings.InSeed(root, options) };
    }

    /// <summary>Like <see cref="ReadSeed"/>, but a run must have data, or it would train on the default synthetic data.</summary>
    public static SeedOptions ReadSeedWithData(this FederationReader reader, ConfigSection root, StrategyCatalogue? installed)
    {
        if (reader.DescribesRun(root) && !reader.Kinds.Any(kind => kind.ImpliesData(root)))
        {
            ConfigurationLoader.RequireData(root, "source = declared, declared { features = 12, classes = 2 }");
        }

        return reader.ReadSeed(root, installed);
    }

    public static bool DescribesRun(this FederationReader reader, ConfigSection root) =>
        ((string[])["name", "data", "model", "run", "training", "aggregation", "privacy"]).Any(root.HasValue)
        || reader.Added.Describe(reader.Defaults).Any(entry => entry.IsSection && root.HasValue(entry.Name))
        || reader.FindKind(root) is not null
        || root.Section("strategy").Value.Fields.Keys.Any(setting => setting != "assembly")
        || SeedSettings.Section.Read(root.Section("seed-node"), SeedSettings.Defaults).Upstream.Count > 0;

    private static IEnumerable<FederationOptions> ReadWithEarlierDefaults(
        FederationReader reader, ConfigSection root, StrategyCatalogue? installed)
    {
        yield return reader.ReadAsStated(root, installed);
        yield return reader.ReadAsEarlierSeed(root, installed);
    }
}

internal static class SeedSettings
{
    private const string Sqlite = "sqlite:";

    private static readonly TimeSpan LeaseMin = TimeSpan.FromMilliseconds(100), LeaseMax = TimeSpan.FromMinutes(10), RenewUsual = TimeSpan.FromMilliseconds(750);

    // The leadership options for an embedded store, which has one seed node and no standby. The lease is long, because giving
    // up leadership on a slow machine would only lose rounds.
    private static readonly LeadershipOptions Embedded = new() { TimeToLive = TimeSpan.FromMinutes(2) };

    private static readonly SettingType<TimeSpan> Pause = Duration(LeaseMin / 10, LeaseMax);

    private static readonly SettingScope Regions = SettingScope.Of(SettingPlace.Region) with { Advice = _ =>
        "Set seed-node.upstream to make this the seed node of a region." };

    private static readonly SettingType<string> Store = Text with { Read = ReadStore };

    private static readonly SettingSection<LeadershipOptions> Lease = new SettingSection<LeadershipOptions>()
        .Set("ttl", Duration(LeaseMin, LeaseMax), o => o.TimeToLive,
            "How long the leader's lease lasts without renewal, measured by the store's clock. Standby seed nodes wait this "
            + "long before replacing a leader that hangs or is unreachable, but do not wait if the leader is known to have "
            + "exited. null uses 3 s, or 2 min with a SQLite store, which does not support standbys.", usual: "null")
        .Then((_, o) => o with { DemoteAfter = o.TimeToLive * 0.75, RenewInterval = o.TimeToLive / 4 < RenewUsual ? o.TimeToLive / 4 : RenewUsual })
        .Set("demote", Pause, o => o.DemoteAfter,
            "How long the leader may go without renewing its lease before it steps down. It must be less than "
            + "seed-node.lease.ttl. null uses three quarters of that setting.", usual: "null")
            .Internal()
        .Set("renew", Pause, o => o.RenewInterval,
            "How often the leader renews the lease. The interval must be at most half of seed-node.lease.demote, so that one "
            + "slow response from the store is harmless. null uses a quarter of seed-node.lease.ttl, but at most 750 "
            + "ms.", usual: "null")
            .Internal()
        .Then((section, o) => o.DemoteAfter < o.TimeToLive
            ? o
            : throw section.Error("demote",
                $"found {Show(o.DemoteAfter)}, not less than seed-node.lease.ttl ({Show(o.TimeToLive)}), so a leader could act "
                + $"after its lease has expired; expected a shorter time, for example {Show(o.TimeToLive * 0.75)} (three "
                + "quarters of ttl)."))
        .Then((section, o) => o.RenewInterval <= o.DemoteAfter / 2
            ? o
            : throw section.Error("renew",
                $"found {Show(o.RenewInterval)}, more than half of seed-node.lease.demote ({Show(o.DemoteAfter)}), so one lost "
                + $"renewal would cost the leader its lease; expected a shorter interval, for example {Show(o.DemoteAfter / 3)} "
                + "(a third of demote)."));

    public static SeedOptions Defaults { get; } = new() { Federation = FederationSettings.Defaults, Kit = ".", Store = "sqlite:store", State = "state", UpstreamKit = "upstream" };

    public static SettingSection<SeedOptions> Section { get; } = new SettingSection<SeedOptions>()
        .Set("kit", HostSettings.Place, o => o.Kit,
            "The directory that contains this seed node's certificate and key, the federation's root certificates and its "
            + "revocation list, as written by fedactors provision.")
        .Set("listen", HostSettings.Endpoint, o => o.Listen,
            "The address and port to listen on. 0.0.0.0 means all IPv4 addresses of the machine, \"[::]:7443\" also includes "
            + "IPv6, and 127.0.0.1 accepts only local connections. Port 0 selects a free port.")
        .Set("advertise", HostSettings.AddressOrNull, o => o.Advertise,
            "The address at which nodes and other seed nodes reach this one. null uses the certificate's first host name "
            + "and the listen port. A wss address, here or in seeds, makes the listen port accept tunnels from an HTTPS ingress.")
        .Set("store", Store, o => o.Store,
            "The store for rounds, the lease, sites and models. sqlite:DIRECTORY supports one seed node. "
            + "postgres://USER@HOST:PORT/DATABASE supports several, with failover. List a database's primary and "
            + "replicas as HOST:PORT,HOST:PORT. Put the password in "
            + "${?FEDACTORS_STORE_PASSWORD} or libpq's ~/.pgpass, not in this file. A remote database must present a "
            + "certificate for its host name, issued by a root in $PGSSLROOTCERT or ~/.postgresql/root.crt "
            + "(sslmode=verify-full). For a local database, encryption is optional. Append "
            + "?sslmode=disable|allow|prefer|require|verify-ca|verify-full to override this. With any mode below verify-full, "
            + "an attacker on the network path can read and modify all traffic.")
        .Set("state", HostSettings.Place, o => o.State,
            "A local directory for incoming updates and cached models. If the directory is lost, some work is repeated, but no "
            + "committed round is lost.")
        .Set("seeds", HostSettings.Addresses, o => o.Seeds,
            "The addresses of the other seed nodes. This list is passed on to nodes, which can find the leader even if "
            + "it is not listed.")
        .Set("upstream", HostSettings.AddressOrSeveral, o => o.Upstream,
            "Makes this federation a region of a parent federation: the address of one of the parent's seed nodes, or a "
            + "list of them. In the parent run, the region acts as one site whose update is the sum of its own sites' updates. "
            + "Models, the random seed and the training settings come from the parent run. null means an independent "
            + "federation.")
        .Set("upstream-kit", HostSettings.Place, o => o.UpstreamKit,
            "The directory that contains the region's kit for the parent federation, which the parent's operator issues as a "
            + "node kit. All seed nodes in the region use the same kit.")
            .In(Regions)
        .Set("ask-all-centres", Flag, o => o.AskAllCentres,
            "Whether a region selects all of its sites in every round, regardless of run.cohort. Enable this if the region "
            + "uses the same run file as the parent federation, because run.cohort in that file counts the parent's nodes. "
            + "This setting can be changed during a run.")
            .In(Regions)
        .Then((_, o) => o with { Lease = o.Store.StartsWith("postgres", StringComparison.Ordinal) ? new LeadershipOptions() : Embedded })
        .Section("lease", Lease, o => o.Lease)
        .Section("limits", SeedLimitSettings.Section, o => o.Limits,
            "Resource limits for peers. Well-behaved peers should never reach them. A peer that exceeds a limit is refused "
            + "with an explanation, or disconnected.")
        .Set("models-kept", Whole(2, 1_000_000), o => o.ModelsKept,
            "The number of committed models to keep in the store, at least 2. Round records are always kept.")
        .Set("retention", Duration(TimeSpan.FromSeconds(1), TimeSpan.FromDays(36500)).OrNull(default), o => o.Retention,
            "How long after a run has ended its models and results are deleted, as by \"fedactors runs delete\", for example 365 "
            + "days. null keeps them.")
        .Set("sites", Texts, o => o.Sites,
            "Sites that belong to the federation even before their nodes first connect, so that a run can name the sites that it "
            + "waits for. Other sites may join too. \"fedactors init\" writes this list.")
        .Set("exit-when-run-ends", Flag, o => o.ExitWhenRunEnds,
            "Whether the process exits when all runs have ended. If the run in this file has failed, was declined or has expired, "
            + "starting such a process resumes it.")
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
                "found an unknown kind of store; expected sqlite:DIRECTORY for one seed node, for example sqlite:store, or "
                + "postgres://USER@HOST/DATABASE for several.");
    }

    private static string Show(TimeSpan span) => $"{span.TotalSeconds:0.###} s";
}
