using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using static FedActors.Network.Server.ProblemAnswers;

namespace FedActors.Network.Server;

/// <summary>
/// The general routes of a seed node with their authorisation policies. A new route needs a line here and a row in
/// docs/reference/http-api.md.
/// </summary>
internal static class SeedRoutes
{
    // HTTP/2 opens a WebSocket with CONNECT.
    private static readonly string[] Upgrades = ["GET", "CONNECT"];

    public static void Map(IEndpointRouteBuilder app, SeedServerOptions seed, SessionEndpoint sessions, WatcherHub watchers)
    {
        RouteGroupBuilder held = app.MapGroup("");
        held.DisableRequestTimeout();
        held.MapMethods(WirePaths.Session, Upgrades, Handler(sessions.Accept)).RequireAuthorization(Access.Nodes)
            .WithMetadata(new RouteShape(null, null, WirePaths.RunQuery));
        held.MapMethods(WirePaths.Peer, Upgrades, Handler(watchers.Accept)).RequireAuthorization(Access.Seeds)
            .WithMetadata(new RouteShape(null));
        held.MapMethods(WirePaths.Cluster, Upgrades, Handler(seed.Cluster.Accept)).RequireAuthorization(Access.Members)
            .WithMetadata(new RouteShape(null, null, WirePaths.ClusterProcess, WirePaths.ProtocolQuery), ProtocolGate.Required);
        held.MapMethods(WirePaths.Probe, Upgrades, Handler(new ProbeEndpoint(seed).Accept)).AllowAnonymous()
            .WithMetadata(new RouteShape(null, null, WirePaths.ProbeInvitation));

        var updates = new UpdateEndpoint(seed.Lanes, seed.Limits, seed.Metrics, seed.Time);
        app.MapMethods($"{WirePaths.Blobs}{{digest}}", ["GET", "HEAD"], Handler(seed.Blobs.Answer))
            .RequireAuthorization(Access.Everyone).WithMetadata(new RouteShape(RouteBody.Bytes));
        app.MapMethods($"{WirePaths.Updates}{{**address}}", ["HEAD", "PUT"], Handler(updates.Answer))
            .RequireAuthorization(Access.Nodes)
            .WithMetadata(new RouteShape(WireJson.ContractOf<UploadReceipt>(), RouteBody.Bytes, WirePaths.RunQuery)
            {
                Path = $"{WirePaths.Updates}{{round}}.{{attempt}}.{{slot}}/{{digest}}",
            });
        var briefs = new BriefEndpoint(seed.Lanes);
        app.MapGet(WirePaths.ConcurrentRuns, Handler(briefs.ListRuns)).RequireAuthorization(Access.Nodes)
            .WithMetadata(ProtocolGate.Required)
            .WithMetadata(new RouteShape(AdminJson.Default.ConcurrentRunList, null, "after", WirePaths.ProtocolQuery));
        if (seed.Lanes.Queue.Tables is not null)
        {
            app.MapMethods(AdminPaths.Brief, ["GET", "PUT"], Handler(briefs.Brief)).RequireAuthorization(Access.Nodes)
                .WithMetadata(ProtocolGate.Required)
                .WithMetadata(new RouteShape(
                    RouteBody.AnyObject, RouteBody.AnyObject, WirePaths.RunQuery, "after", WirePaths.ProtocolQuery));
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
        Add("GET", AdminPaths.Health, Operation.Connect, admin.Health,
            new(Json<HealthReport>()) { AnswersIfUnavailable = true });
        Get<JsonDocument>(AdminPaths.OpenApi, Operation.Connect, context => AdminEndpoint.Describe(context, app));
        Add("GET", AdminPaths.Metrics, Operation.Audit, context => admin.Figures(context, metrics),
            new(new RouteBody("text/plain")));
        Get<AuditPage>(AdminPaths.Audit, Operation.Audit, admin.Audit, "after");
        Get<SeedStatus>(AdminPaths.Status, Operation.Read, admin.Status);
        Get<IReadOnlyList<MemberRow>>(AdminPaths.Members, Operation.Read, admin.Members, "run");
        Get<IReadOnlyList<RunRow>>(
            AdminPaths.Runs, Operation.Read, admin.Runs, "state", "kind", "owner", "project", "prefix", "before", "limit",
            "sub-runs");
        Post<RunOrder, RunRow>(AdminPaths.Runs, Operation.Start, context => admin.Start(context, isConcurrent: false));
        Post<RunOrder, RunRow>(AdminPaths.StartNow, Operation.Start, context => admin.Start(context, isConcurrent: true));
        Add("PUT", $"{AdminPaths.FirstModels}/{{**digest}}", Operation.Start, admin.FirstModel,
            new(Json<KeptModel>(), RouteBody.Bytes));
        Add("PUT", $"{AdminPaths.Code}/{{digest}}", Operation.Start, admin.Code, new(Json<KeptModel>(), RouteBody.Bytes));
        Get<ModelPlace>($"{Run}model", Operation.FetchModel, admin.Model, "round", "counted");
        Get<RunStatus>($"{Run}status", Operation.Read, admin.RunStatus, "wait");
        Get<IReadOnlyList<RoundRow>>($"{Run}rounds", Operation.Read, admin.Rounds, "from", "count");
        Post<RestartOrder, RunRow>($"{Run}restart", Operation.Control, admin.Restart);
        Add("POST", $"{Run}delete", Operation.Control, admin.Delete, new(Json<RunRow>()));
        Post<Steering, Steering>($"{Run}steering", Operation.Control, admin.Steer);
        Get<InstructionRequest>($"{Run}instruction", Operation.Control, admin.InstructionRequest);
        Post<RoundInstruction, InstructionRequest>($"{Run}instruction", Operation.Control, admin.Instruction);
        Get<RunOrder>($"{Run}scenario", Operation.Read, admin.Scenario);
        Post<WishOrder, WishOrder>($"{Run}wish", Operation.Control, admin.Wish);
        Get<CentresSummary>($"{Run}centres", Operation.Read, admin.Centres);
        Add("PUT", $"{Run}centres", Operation.Report, admin.Report, new(Json<CentreReport>(), Json<CentreReport>()));

        void Get<TAnswer>(string path, Operation operation, Func<HttpContext, Task<Problem?>> answer, params string[] query) =>
            Add("GET", path, operation, answer, new(Json<TAnswer>(), null, query));

        void Post<TBody, TAnswer>(string path, Operation operation, Func<HttpContext, Task<Problem?>> answer) =>
            Add("POST", path, operation, answer, new(Json<TAnswer>(), Json<TBody>()));

        void Add(string method, string path, Operation operation, Func<HttpContext, Task<Problem?>> answer, RouteShape shape) =>
            app.MapMethods(path, [method], Handler(answer)).RequireAuthorization(Access.To(operation)).WithMetadata(shape);
    }

    private static RouteBody Json<T>() => AdminJson.Default.GetTypeInfo(typeof(T))!;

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
