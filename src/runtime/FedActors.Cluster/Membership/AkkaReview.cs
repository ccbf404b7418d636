using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>
/// Finds the Akka.NET settings that a member cannot honour. Akka.NET would ignore them, or fail without naming them.
/// </summary>
internal static class AkkaReview
{
    private const string Detector = "akka.cluster.failure-detector", Phases = "akka.coordinated-shutdown.phases";

    private static readonly (string[] Paths, string Reason)[] Ignored =
    [
        ([$"{Detector}.acceptable-heartbeat-pause", $"{Detector}.threshold",
            $"{Detector}.min-std-deviation", $"{Detector}.max-sample-size"],
            "a cluster member is unreachable once its connection has closed. To give a silent site more time in a round, set "
            + "run.silence-max, run.suspicion or run.reconnect-grace."),
        (["akka.cluster.auto-down-unreachable-after", "akka.cluster.down-removal-margin"],
            "the leading seed node evicts a cluster member after two minutes without contact."),
        (["akka.cluster.seed-node-timeout", "akka.cluster.shutdown-after-unsuccessful-join-seed-nodes"],
            "a process joins the seed node to which it is connected, and keeps trying."),
    ];

    // The user chooses the keys of these sections.
    private static readonly string[] OpenSections = [Phases, "akka.actor.deployment", "akka.actor.mailbox.requirements"];

    private static readonly Lazy<Config> Reference = new(() => ConfigurationFactory.Default()
        .WithFallback(ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf"))
        .WithFallback(ConfigurationFactory.FromResource<ClusterSettings>("Akka.Cluster.Configuration.Cluster.conf")));

    /// <summary>Reads the <c>akka</c> section of a configuration file, without the settings that have invalid values.</summary>
    /// <param name="section">The section, as HOCON or JSON.</param>
    /// <param name="warn">Receives the path and the problem of each setting that has no effect.</param>
    public static Config ReadSection(string section, Action<string, string> warn)
    {
        List<AkkaSetting> valid = [];
        Config written = ConfigurationFactory.ParseString($"akka : {section}");
        foreach (AkkaSetting setting in AkkaSetting.ListAll(written).Where(setting => setting.Keys.Length > 1))
        {
            if (FindError(setting) is { } error)
            {
                warn(setting.Path, $"has no effect: {error} The default applies.");
                continue;
            }

            valid.Add(setting);
            if ((FindReasonToIgnore(setting) ?? FindMisspelling(setting)) is { } reason)
            {
                warn(setting.Path, $"has no effect: {reason}");
            }
        }

        return AkkaSetting.ToConfig(valid);
    }

    /// <summary>Returns why FedActors ignores a setting, or null if it applies.</summary>
    public static string? FindReasonToIgnore(AkkaSetting setting)
    {
        if (setting.IsSetIn(MemberSettings.Common) && !setting.HasSameValueIn(MemberSettings.Common))
        {
            return "FedActors depends on its own value. Remove this setting.";
        }

        if (setting.Keys is ["akka", "actor", "deployment", _, "remote"])
        {
            return "no cluster member may create actors at another one. Start the actor where it runs.";
        }

        return Ignored.FirstOrDefault(ignored => ignored.Paths.Any(setting.IsWithin)).Reason;
    }

    /// <summary>Lets Akka.NET read a setting, and returns its objection, or null if it has none.</summary>
    public static string? FindError(AkkaSetting setting)
    {
        if (!setting.IsSetIn(Reference.Value) && !setting.IsWithin(Phases))
        {
            return null;
        }

        try
        {
            Read(MemberSettings.Common.WithFallback(AkkaSetting.ToConfig(setting)).WithFallback(Reference.Value));
            return null;
        }
        catch (Exception error)
        {
            return $"Akka.NET cannot use the value {setting.Value} ({error.GetBaseException().Message.TrimEnd('.')}).";
        }
    }

    /// <summary>Checks only the last key, because an unknown section may be a plug-in's or the program's.</summary>
    private static string? FindMisspelling(AkkaSetting setting)
    {
        bool isUnknown = setting.HasSectionIn(Reference.Value) && !setting.IsSetIn(Reference.Value);
        return isUnknown && !OpenSections.Any(setting.IsWithin) ? "Akka.NET has no such setting. Check its spelling." : null;
    }

    /// <summary>Reads the settings as an actor system does at its start.</summary>
    private static void Read(Config config)
    {
        var system = new Settings(null, config);
        _ = Logging.LogLevelFor(system.LogLevel);
        _ = new RemoteSettings(config);
        _ = new ClusterSettings(config, MemberName.System);
        _ = new PhiAccrualFailureDetector(config.GetConfig(Detector), null);
        _ = new PhiAccrualFailureDetector(config.GetConfig("akka.remote.watch-failure-detector"), null);
        _ = new DeadlineFailureDetector(config.GetConfig("akka.remote.transport-failure-detector"), null);
        foreach (string type in system.Loggers.Append(system.SchedulerClass).Append(system.SupervisorStrategyClass))
        {
            _ = typeof(ActorSystem).Assembly.GetType(type) ?? Type.GetType(type, throwOnError: true);
        }

        _ = config.GetTimeSpan("akka.coordinated-shutdown.default-phase-timeout", allowInfinite: false);
        foreach (AkkaSetting timeout in AkkaSetting.ListAll(config.GetConfig(Phases)).Where(each => each.Keys is [_, "timeout"]))
        {
            _ = timeout.Value.GetTimeSpan(allowInfinite: false);
        }
    }
}
