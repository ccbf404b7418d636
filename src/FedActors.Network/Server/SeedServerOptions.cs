using System.Net;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;

namespace FedActors.Network.Server;

internal sealed record SeedServerOptions
{
    /// <summary>Where it listens; port 0 takes a free one, which <see cref="SeedServer.Endpoints"/> then names.</summary>
    public required IReadOnlyList<IPEndPoint> Endpoints { get; init; }

    public required SiteKit Kit { get; init; }

    public required LaneRouter Lanes { get; init; }

    public required ISiteRegistry Sites { get; init; }

    public ClusterEndpoint Cluster { get; init; } = new();

    public required BlobEndpoint Blobs { get; init; }

    /// <summary>What operators and other seeds may see and wish; null where nothing of it is served.</summary>
    public AdminEndpoint? Admin { get; init; }

    /// <summary>
    /// Maps further routes, as in any program on ASP.NET Core, each with its policy: <c>app.MapGet("/x", context => ...).RequireAuthorization(Access.Operators)</c>.
    /// </summary>
    public Action<IEndpointRouteBuilder>? Routes { get; init; }

    public ServerLimits Limits { get; init; } = new();

    public required NetworkMetrics Metrics { get; init; }

    public required ILoggerFactory Log { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
