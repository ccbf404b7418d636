using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using static FedActors.Network.Server.ProblemAnswers;

namespace FedActors.Network.Server;

/// <summary>
/// All routes of a seed node with their authorisation policies. A new route needs a line here and a row in docs/PROTOCOL.md.
/// </summary>
internal static class SeedRoutes
{
    // HTTP/2 opens a WebSocket with CONNECT.
    private static readonly string[] Upgrades = ["GET", "CONNECT"];

    public static void Map(IEndpointRouteBuilder app, SeedServerOptions seed, SessionEndpoint sessions, WatcherHub watchers)
    {
        RouteGroupBuilder held = app.MapGroup("");
        held.DisableRequestTimeout();
        held.MapMethods(WirePaths.Session, Upgrades, Handler(sessions.Accept)).RequireAuthorization(Access.Nodes);
        held.MapMethods(WirePaths.Peer, Upgrades, Handler(watchers.Accept)).RequireAuthorization(Access.Seeds);
        held.MapMethods(WirePaths.Cluster, Upgrades, Handler(seed.Cluster.Accept)).RequireAuthorization(Access.Members);

        var updates = new UpdateEndpoint(seed.Lanes, seed.Limits, seed.Metrics, seed.Time);
        app.MapMethods($"{WirePaths.Blobs}{{digest}}", ["GET", "HEAD"], Handler(seed.Blobs.Answer)).RequireAuthorization(Access.Everyone);
        app.MapMethods($"{WirePaths.Updates}{{**address}}", ["HEAD", "PUT"], Handler(updates.Answer)).RequireAuthorization(Access.Nodes);
        if (seed.Lanes.Queue.Tables is not null)
        {
            var briefs = new BriefEndpoint(seed.Lanes);
            app.MapMethods(AdminPaths.Brief, ["GET", "PUT"], Handler(briefs.Brief)).RequireAuthorization(Access.Nodes);
            app.MapGet(WirePaths.ConcurrentRuns, Handler(briefs.ListRuns)).RequireAuthorization(Access.Nodes);
        }

        if (seed.Admin is { } admin)
        {
            MapAdmin(app, admin, seed.Metrics);
        }

        seed.Relay?.Map(app);
        seed.Routes?.Invoke(app);
        RefuseOtherMethods(app);
    }

    private static void MapAdmin(IEndpointRouteBuilder app, AdminEndpoint admin, NetworkMetrics metrics)
    {
        const string Run = $"{AdminPaths.Runs}/{{run}}/";
        app.MapGet(AdminPaths.Health, Handler(admin.Health)).RequireAuthorization(Access.Everyone);
        app.MapGet(AdminPaths.Metrics, Handler(context => admin.Figures(context, metrics))).RequireAuthorization(Access.Operators);
        app.MapGet(AdminPaths.Status, Handler(admin.Status)).RequireAuthorization(Access.Operators);
        app.MapGet(AdminPaths.Members, Handler(admin.Members)).RequireAuthorization(Access.Operators);
        app.MapGet(AdminPaths.Runs, Handler(admin.Runs)).RequireAuthorization(Access.Operators);
        app.MapPost(AdminPaths.Runs, Handler(context => admin.Start(context, isConcurrent: false))).RequireAuthorization(Access.Operators);
        app.MapPost(AdminPaths.StartNow, Handler(context => admin.Start(context, isConcurrent: true))).RequireAuthorization(Access.Operators);
        app.MapPut($"{AdminPaths.FirstModels}/{{**digest}}", Handler(admin.FirstModel)).RequireAuthorization(Access.Operators);
        app.MapGet($"{Run}model", Handler(context => admin.UnlessExcluded(context, admin.Model)))
            .RequireAuthorization(Access.Everyone);
        app.MapGet($"{Run}schema", Handler(context => admin.UnlessExcluded(context, admin.Schema)))
            .RequireAuthorization(Access.Everyone);
        app.MapGet($"{Run}status", Handler(admin.RunStatus)).RequireAuthorization(Access.Operators);
        app.MapGet($"{Run}rounds", Handler(admin.Rounds)).RequireAuthorization(Access.Operators);
        app.MapGet($"{Run}statistics", Handler(admin.Statistics)).RequireAuthorization(Access.Operators);
        app.MapGet(AdminPaths.Results, Handler(admin.Results)).RequireAuthorization(Access.Operators);
        app.MapPost($"{Run}restart", Handler(admin.Restart)).RequireAuthorization(Access.Operators);
        app.MapPost($"{Run}delete", Handler(admin.Delete)).RequireAuthorization(Access.Operators);
        app.MapPost($"{Run}steering", Handler(admin.Steer)).RequireAuthorization(Access.Operators);
        app.MapGet($"{Run}scenario", Handler(admin.Scenario)).RequireAuthorization(Access.Operators);
        app.MapPost($"{Run}wish", Handler(admin.Wish)).RequireAuthorization(Access.Operators);
        app.MapGet($"{Run}centres", Handler(admin.Centres)).RequireAuthorization(Access.Operators);
        app.MapPut($"{Run}centres", Handler(admin.Report)).RequireAuthorization(Access.Everyone);
    }

    /// <summary>
    /// Maps a handler that refuses each route's unsupported methods. ASP.NET Core's own 405 response has no body and skips the
    /// role check.
    /// </summary>
    private static void RefuseOtherMethods(IEndpointRouteBuilder app)
    {
        IEnumerable<RouteEndpoint> endpoints = app.DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>() is not null);
        foreach (IGrouping<string?, RouteEndpoint> address in endpoints.GroupBy(endpoint => endpoint.RoutePattern.RawText).ToArray())
        {
            string allowed = string.Join(", ", address.SelectMany(endpoint => endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods));
            app.Map(address.Key!, Handler(context => Task.FromResult<Problem?>(NotAllowed(context, allowed))))
                .RequireAuthorization(address.First().Metadata.GetMetadata<AuthorizationPolicy>() ?? Access.Everyone);
        }
    }

    /// <summary>Returns a 405 problem that lists the allowed methods.</summary>
    public static Problem NotAllowed(HttpContext context, string allowed)
    {
        context.Response.Headers.Allow = allowed;
        return new Problem(405, Reasons.MethodNotAllowed, $"{context.Request.Path} accepts {allowed}, not "
            + $"{context.Request.Method}.", Retryable: false);
    }
}
