using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Node.Hosting;

internal static class NodeServices
{
    /// <summary>Registers a node's services. The caller adds the <see cref="ISiteModule"/>.</summary>
    /// <exception cref="MalformedInputException">The kit is damaged or not a node's.</exception>
    public static IServiceCollection AddNode(this IServiceCollection services, NodeSetup setup)
    {
        FileOwner.RequireOwnState(setup.Options.State, setup.Options.Kit);
        SiteKit kit = SiteKit.Load(setup.Options.Kit);
        if (kit.Identity is not { Role: PeerRole.Node, Client: { } number })
        {
            throw new MalformedInputException(setup.Options.Kit,
                $"this kit belongs to {kit.Identity}, not to a node. Set node.kit to a node's kit.");
        }

        NodeOptions options = setup.Options with { SiteName = kit.Identity.Name };
        return services
            .AddSingleton(setup with { Options = options })
            .AddSingleton(options)
            .AddSingleton(kit)
            .AddSingleton(setup.Log)
            .AddSingleton(setup.Time)
            .AddSingleton(new NodeTasks(options, number, setup.Trainer))
            .AddSingleton(_ => StateDirectory.Take(options.State, "node.state"))
            .AddSingleton<BackgroundWork>()
            .AddSingleton<NodeService>();
    }
}
