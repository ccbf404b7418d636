using System.Net;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;

namespace FedActors.Network.Server;

internal sealed record SeedServerOptions
{
    /// <summary>
    /// The endpoints to listen on. Port 0 selects a free port, which <see cref="SeedServer.Endpoints"/> then reports.
    /// </summary>
    public required IReadOnlyList<IPEndPoint> Endpoints { get; init; }

    /// <summary>Whether the endpoints also accept tunnels from an HTTPS ingress.</summary>
    public bool AcceptsTunnels { get; init; }

    public required SiteKit Kit { get; init; }

    public required LaneRouter Lanes { get; init; }

    public SitePresence Presence { get; init; } = new(TimeProvider.System);

    public required ISiteRegistry Sites { get; init; }

    public ClusterEndpoint Cluster { get; init; } = new();

    public required BlobEndpoint Blobs { get; init; }

    /// <summary>The API for operators and other seed nodes; null to disable it.</summary>
    public AdminEndpoint? Admin { get; init; }

    /// <summary>
    /// Maps additional ASP.NET Core routes, each with its policy: <c>app.MapGet("/x", context =>
    /// ...).RequireAuthorization(Access.Operators)</c>.
    /// </summary>
    public Action<IEndpointRouteBuilder>? Routes { get; init; }

    /// <summary>The routes for joining and renewal; null to refuse all connections without a certificate.</summary>
    public RelayEndpoint? Relay { get; init; }

    /// <inheritdoc cref="CertificateAccess.Expiries"/>
    public ExpiryWatch? Expiries { get; init; }

    public ServerLimits Limits { get; init; } = new();

    public required NetworkMetrics Metrics { get; init; }

    public required ILoggerFactory Log { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
