using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using FedActors.Cluster.Members;
using FedActors.Cluster.Membership;
using FedActors.Configuration;

namespace FedActors.Hosting;

/// <summary>
/// What one call of a program's <c>AddAkka</c> code has declared. The host asks for the health checks before the member has read
/// its file, so the member's settings are added afterwards.
/// </summary>
internal sealed class ActorDeclaration
{
    // Holds the place of the member's akka section: behind the settings that the program prepends, and before those it appends.
    private const string Placeholder = "fedactors-akka-section";

    /// <summary>Forwards the actors' log messages to the program's log, and turns off Akka's verbose INFO messages.</summary>
    private const string Usual = """
        akka {
          loggers = ["Akka.Hosting.Logging.LoggerFactoryLogger, Akka.Hosting"]
          loglevel = INFO
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          cluster.log-info = off
          remote.log-remote-lifecycle-events = off
          coordinated-shutdown.run-by-actor-system-terminate = on
        }
        """;

    private readonly AkkaConfigurationBuilder _akka;

    public ActorDeclaration(Action<AkkaConfigurationBuilder, IServiceProvider> configure, IServiceProvider program)
    {
        Services = new ActorServices(program, MemberName.System, (akka, services) =>
            configure(akka.AddHocon($"{Placeholder} = on", HoconAddMode.Prepend), services));
        _akka = Services.Builder;
    }

    public ActorServices Services { get; }

    /// <summary>Adds the member's settings and creates the actor system.</summary>
    /// <param name="section">The <c>akka</c> section of the member's file.</param>
    /// <param name="warn">Receives a message for each setting that has no effect.</param>
    public ActorSystem CreateSystem(MemberName self, Config section, IReadOnlyList<Setup> setups, Action<string> warn)
    {
        Config own = _akka.Configuration.Value;
        Config[] appended = [.. ListFallbacks(own).Reverse().TakeWhile(config => !config.HasPath(Placeholder))];
        AkkaSetting[] prepended = [.. AkkaSetting.ListAll(own).Where(setting => !appended.Any(setting.HasSameValueIn))];
        Config overriding = AkkaSetting.ToConfig(prepended);
        foreach (AkkaSetting setting in prepended.Where(setting => setting.IsSetIn(section) && !setting.HasSameValueIn(section)))
        {
            warn($"{setting.Path} has no effect in the akka section: AddAkka sets it to {setting.Value}.");
        }

        WarnOfInvalid(own, warn);
        WarnOfIgnored(self, own, warn);
        foreach (Setup setup in setups)
        {
            _akka.AddSetup(setup);
        }

        _akka.AddHocon(MemberSettings.Fixed(self).WithFallback(overriding).WithFallback(section), HoconAddMode.Prepend)
            .AddHocon(ConfigurationFactory.ParseString(Usual).WithFallback(MemberSettings.Defaults(self)), HoconAddMode.Append)
            .WithActorRefProvider(ProviderSelection.Cluster.Instance);
        return Services.System;
    }

    /// <summary>Names the invalid settings, which Akka.NET's exceptions will not.</summary>
    private static void WarnOfInvalid(Config own, Action<string> warn)
    {
        foreach (AkkaSetting setting in AkkaSetting.ListAll(own))
        {
            if (AkkaReview.FindError(setting) is { } error)
            {
                warn($"AddAkka sets {setting.Path}, but {error}");
            }
        }
    }

    private void WarnOfIgnored(MemberName self, Config own, Action<string> warn)
    {
        Config required = MemberSettings.Fixed(self);
        IEnumerable<AkkaSetting> differing = AkkaSetting.ListAll(own).Where(setting => !setting.HasSameValueIn(required));
        foreach (IGrouping<string?, string> paths in differing.GroupBy(FindReasonToIgnore, setting => setting.Path))
        {
            if (paths.Key is { } reason)
            {
                warn($"AddAkka sets {string.Join(", ", paths)}, which has no effect: {reason}");
            }
        }

        if (_akka.ActorRefProvider is { HasValue: true, Value: ProviderSelection.Local or ProviderSelection.Custom })
        {
            warn("WithActorRefProvider has no effect in AddAkka: a cluster member needs Akka.Cluster's provider.");
        }
    }

    private static string? FindReasonToIgnore(AkkaSetting setting) =>
        AkkaSettings.FindClusterReason(setting.IsWithin) ?? AkkaReview.FindReasonToIgnore(setting);

    private static IEnumerable<Config> ListFallbacks(Config config)
    {
        for (Config? next = config; next is not null; next = next.Fallback)
        {
            yield return next;
        }
    }
}
