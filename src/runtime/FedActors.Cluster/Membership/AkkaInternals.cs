using System.Reflection;
using Akka.Actor;
using Akka.Cluster;

namespace FedActors.Cluster.Membership;

/// <summary>
/// The non-public parts of Akka.NET that FedActors depends on. A host program may use another Akka.NET version, so each member
/// checks them at startup. A missing part would otherwise fail much later, for example when a member is first removed.
/// </summary>
internal static class AkkaInternals
{
    public const string SupportedVersions = "1.5.75";

    private const string Actions = "Akka.Cluster.InternalClusterAction";

    /// <summary>
    /// The Akka.NET internals that this project binds to, including the message types that the relay allows by name.
    /// </summary>
    public static IEnumerable<AkkaBinding> OfCluster =>
    [
        new("Akka.Actor.Internal.ActorSystemImpl, Akka", "Start"),
        new($"{Actions}+ExitingConfirmed, Akka.Cluster", ConstructorInfo.ConstructorName, typeof(UniqueAddress)),
        new($"{Actions}+SendGossipTo, Akka.Cluster", ConstructorInfo.ConstructorName, typeof(Address)),
        new("Akka.Cluster.ClusterEvent+SeenChanged, Akka.Cluster"),
        MemberShutdown.StopMethod,
        new("Akka.Remote.EndpointWriter, Akka.Remote"),
        new("Akka.Remote.EndpointReader, Akka.Remote"),
        .. ContentRule.All.Select(rule => Encoding.UTF8.GetString(rule.Manifest))
            .Where(name => name.Contains(", Akka", StringComparison.Ordinal)).Select(name => new AkkaBinding(name)),
    ];

    /// <exception cref="MalformedInputException">
    /// A binding is missing. The message names it and the supported versions.
    /// </exception>
    public static void Require(params IEnumerable<AkkaBinding> bindings) =>
        RefuseIfAny([.. bindings.Where(binding => !binding.Exists()).Select(binding => $"{binding}")]);

    /// <summary>
    /// Verifies that Akka.NET applied the settings on which the cluster's security depends. Akka silently ignores unknown
    /// settings.
    /// </summary>
    /// <exception cref="MalformedInputException">A setting was not applied.</exception>
    public static void RequireSettings(ExtendedActorSystem system)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        (string Setting, bool IsHeeded)[] settings =
        [
            ("akka.cluster.downing-provider-class", cluster.DowningProvider is PatientDowning),
            ("akka.cluster.failure-detector.implementation-class",
                Type.GetType(cluster.Settings.FailureDetectorImplementationClass) == typeof(ConnectionDetector)),
            ("akka.remote.enabled-transports", MemberName.Of(cluster.SelfAddress) is not null),
        ];
        RefuseIfAny([.. settings.Where(setting => !setting.IsHeeded).Select(setting => $"the setting {setting.Setting}")]);
    }

    /// <summary>
    /// Returns a warning if the version is 1.6 or later, or else null. NuGet admits previews of 1.6 despite the packages' upper
    /// bound, and only warns if a program refers to a later version.
    /// </summary>
    public static string? FindVersionWarning(Version akka) => akka < new Version(1, 6) ? null
        : $"Akka.NET {akka.ToString(3)} is not supported: other cluster members may refuse its messages. Use Akka.NET "
            + $"{SupportedVersions} for all of the program's Akka packages.";

    private static void RefuseIfAny(string[] missing)
    {
        if (missing.Length > 0)
        {
            throw new MalformedInputException(
                $"Akka.NET {typeof(ActorSystem).Assembly.GetName().Version?.ToString(3)}",
                $"FedActors needs {string.Join(", ", missing)}, which this version does not have. Supported versions of "
                + $"Akka.NET: {SupportedVersions}. Use a supported version for all of the program's Akka packages.");
        }
    }
}

/// <summary>Identifies an Akka.NET type, or one of its instance methods or constructors.</summary>
/// <param name="TypeName">The assembly-qualified type name.</param>
internal sealed record AkkaBinding(string TypeName, string? Member = null, params Type[] Parameters)
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    public bool Exists() => Type.GetType(TypeName) is { } type && Member switch
    {
        null => true,
        ".ctor" => type.GetConstructor(Any, Parameters) is not null,
        _ => type.GetMethod(Member, Any, Parameters) is not null,
    };

    public override string ToString() =>
        TypeName.Split(',')[0] + (Member is null ? "" : $".{Member}({string.Join(", ", Parameters.Select(type => type.Name))})");
}
