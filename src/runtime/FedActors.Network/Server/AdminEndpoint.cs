using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Network.Server;

/// <summary>
/// The HTTP API for operators and other seed nodes: status, members, runs, rounds, models and changes of desired state.
/// </summary>
internal sealed class AdminEndpoint(ISeedView view)
{
    private const int RoundsMax = 1000;

    private const long FirstModelBytesMax = (sizeof(float) * (long)ModelShape.DimensionMax) + SafetensorsHeader.LengthMax;

    // The lowest store write speed, in bytes per second, that the upload timeout allows for.
    private const double StoredBytesPerSecondMin = 1 << 22;

    // The maximum wait for a run's result. A standby is not notified when a run ends, so it checks again after this time.
    internal static readonly TimeSpan ResultWaitMax = TimeSpan.FromSeconds(1);

    private readonly StoreQuestions _store = new(view);

    /// <summary>The directory that holds uploaded initial models until they are written to the store.</summary>
    public string Uploads { get; init; } = Path.GetTempPath();

    public long CodeBytesMax { get; init; }

    internal Task<Problem?> Status(HttpContext context) => Peer.Of(context).Identity.May(Operation.Audit)
        ? Tell(context, view.Status(), AdminJson.Default.SeedStatus)
        : Ask(context, () => For(context).Status(), AdminJson.Default.SeedStatus);

    /// <summary>The leader's address if this seed node is a standby.</summary>
    internal string? OtherLeader => view.Status() is var status && status.Leader != status.Seed ? status.LeaderAddress : null;

    internal Task<Problem?> Audit(HttpContext context) => Number(context.Request.Query["after"], 0, 0, int.MaxValue) is { } after
        ? Ask(context, () => view.Audit(after), AdminJson.Default.AuditPage)
        : Task.FromResult<Problem?>(Malformed("The parameter \"after\" must be a line number, 0 or more."));

    internal static Task<Problem?> Describe(HttpContext context, IEndpointRouteBuilder app) =>
        TellBytes(context, Encoding.UTF8.GetBytes(OpenApi.Describe(OpenApi.RoutesOf(app)).ToJsonString()), "application/json");

    internal async Task<Problem?> RunStatus(HttpContext context)
    {
        (RunStatus?, Problem?) Read() =>
            For(context).Status(RunOf(context), out Problem? problem) is { } status
                ? (status, null) : (null, problem ?? NoSuchRun(RunOf(context)));

        Task changed = view.RunsChanged;
        if (context.Request.Query["wait"] == "true" && await _store.Ask(Read, context.RequestAborted) is ({ Outcome: null }, _))
        {
            await changed.WaitAsync(ResultWaitMax, context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await Ask(context, Read, AdminJson.Default.RunStatus);
    }

    internal Task<Problem?> Figures(HttpContext context, NetworkMetrics metrics) =>
        TellBytes(context, Encoding.UTF8.GetBytes(MetricsPage.Of(view.Status(), metrics)), MetricsPage.ContentType);

    internal Task<Problem?> Members(HttpContext context)
    {
        string? run = context.Request.Query["run"];
        return Ask(context, () => For(context).Members(run) is { } rows ? (rows, null) : (null, NoSuchRun(run)),
            AdminJson.Default.IReadOnlyListMemberRow);
    }

    internal Task<Problem?> Runs(HttpContext context)
    {
        IQueryCollection query = context.Request.Query;
        var filter = new RunFilter
        {
            State = query["state"],
            Kind = query["kind"],
            Owner = query["owner"],
            Project = query["project"],
            Prefix = query["prefix"],
            Before = query["before"],
            Limit = Number(query["limit"], int.MaxValue, 1, int.MaxValue),
            HasSubRuns = query["sub-runs"] != "false",
        };
        string? error = filter.Limit is null ? "\"limit\" must be 1 or more"
            : filter.State is { } state && !RunFilter.States.Contains(state)
                ? $"\"state\" must be one of {string.Join(", ", RunFilter.States)}"
            : filter.Kind is { } kind && !RunFilter.Kinds.Contains(kind)
                ? $"\"kind\" must be one of {string.Join(", ", RunFilter.Kinds)}"
            : null;
        return error is not null ? Task.FromResult<Problem?>(Malformed($"The parameter {error}."))
            : Ask(context, () => For(context).Runs(filter) is { } rows ? (rows, null) : (null, NoSuchRun(filter.Before)),
                AdminJson.Default.IReadOnlyListRunRow);
    }

    internal Task<Problem?> Delete(HttpContext context)
    {
        async Task<(RunRow?, Problem?)> DeleteAsync()
        {
            (RunRow? row, Problem? problem) = await For(context).DeleteAsync(RunOf(context), NameOf(context));
            return row is null ? (null, problem ?? NoSuchRun(RunOf(context))) : (row, null);
        }

        return _store.AnswerCommand(context, DeleteAsync, AdminJson.Default.RunRow);
    }

    /// <summary>Applies a route's policy to the run that the request names. Returns null if the caller may go on.</summary>
    internal async ValueTask<Problem?> RefusalOfRun(HttpContext context, Operation operation)
    {
        PeerIdentity who = Peer.Of(context).Identity;
        if (operation is not (Operation.Read or Operation.FetchModel or Operation.FetchResult or Operation.Control)
            || who.May(Operation.Audit))
        {
            return null;
        }

        string? run = context.GetRouteValue("run") is null ? (string?)context.Request.Query[WirePaths.RunQuery] : RunOf(context);
        if (run is null)
        {
            return who.May(Operation.Read) ? null : Forbidden(Reasons.WrongRole, "A site must name the run with --run.");
        }

        (Subject? subject, Problem? problem) =
            await _store.Ask<Subject>(() => (view.SubjectOf(run, who), null), context.RequestAborted);
        return subject is null || who.May(operation, subject) ? problem
            : !who.May(Operation.Read) ? RefusalOfSite(who.Name, operation, subject)
            : !who.May(Operation.Read, subject) ? NoSuchRun(run)
            : Forbidden(Reasons.WrongRole, $"Run {run} belongs to {subject.Owner}. Ask them or an operator to change it.");
    }

    private static Problem RefusalOfSite(string site, Operation operation, Subject run) =>
        operation == Operation.FetchResult && !run.IsBinding
            ? Forbidden(Reasons.WrongRole, "Sites get results only from the runs of a project that is not optional.")
            : Forbidden(Reasons.NotInCohort, $"{site} has declined this run or has not approved it, so it may not fetch the "
                + "run's model, schema or results.");

    private static Problem Forbidden(string reason, string detail) => new(403, reason, detail, Retryable: false);

    private ISeedView For(HttpContext context) => view.For(Peer.Of(context).Identity);

    internal Task<Problem?> Centres(HttpContext context) =>
        Ask(context, () => For(context).Centres(RunOf(context)), AdminJson.Default.CentresSummary);

    internal async Task<Problem?> Restart(HttpContext context) =>
        await Read(context, AdminJson.Default.RestartOrder) is { } order
            && order is { Without: [_, ..], With: null } or { Without: [], With: [_, ..] }
            ? await _store.AnswerCommand(
                context, () => For(context).RestartAsync(RunOf(context), order, NameOf(context)), AdminJson.Default.RunRow)
            : Malformed("The request body must be {\"without\": [\"SITE\"]} with at least one site, or "
                + "{\"without\": [], \"with\": [\"SITE\"]}.");

    internal async Task<Problem?> Rounds(HttpContext context)
    {
        IQueryCollection query = context.Request.Query;
        return Number(query["from"], 1, 1, int.MaxValue) is { } from && Number(query["count"], 100, 1, RoundsMax) is { } count
            ? await Ask(context, () => view.Rounds(RunOf(context), from, count), AdminJson.Default.IReadOnlyListRoundRow)
            : Malformed("The parameter \"from\" must be a round number of 1 or more, and \"count\" must be from 1 to "
                + $"{RoundsMax}.");
    }

    internal async Task<Problem?> Model(HttpContext context)
    {
        string? text = context.Request.Query["round"];
        int? round = text is null ? null : Number(text, 0, 0, int.MaxValue);
        ClientId? site = context.Request.Query["counted"] == "true" ? Peer.Of(context).Identity.Client : null;
        return text is null || round is not null
            ? await Ask(context, () => (PlaceFor(Peer.Of(context).Identity.Role,
                For(context).Model(RunOf(context), round, site, out Problem? problem)), problem),
                AdminJson.Default.ModelPlace)
            : Malformed("The parameter \"round\" must be a round number, or 0 for the initial model.");
    }

    /// <summary>
    /// Removes site-measured metric values from the response to a node, because they can disclose information about other
    /// sites' data.
    /// </summary>
    private static ModelPlace? PlaceFor(PeerRole reader, ModelPlace? place) =>
        reader == PeerRole.Node && place is { IsMedian: true }
            ? new ModelPlace(place.RunId, place.Round, place.Digest, place.Path, LastRound: place.LastRound)
            {
                Whole = place.Whole, LastCounted = place.LastCounted, NeedsSiteStatistics = place.NeedsSiteStatistics,
            }
            : place;

    /// <summary>Stores a site's report. The site is identified by its certificate, so it can report only for itself.</summary>
    internal async Task<Problem?> Report(HttpContext context)
    {
        if (Peer.Of(context).Identity.Client is not { } client)
        {
            return SeedRoutes.NotAllowed(context, "GET");
        }

        CentreReport? report = await Read(context, AdminJson.Default.CentreReport);
        return report?.Validate() is null && report is not null
            ? await Ask(context, () => (view.Report(RunOf(context), client, report, out Problem? problem) ? report : null, problem), AdminJson.Default.CentreReport)
            : Malformed(report?.Validate() ?? "A report must be an object such as {\"round\": 12, \"accuracy\": 0.75}.");
    }

    internal Task<Problem?> FirstModel(HttpContext context) =>
        Upload(context, AdminPaths.FirstModels, FirstModelBytesMax, view.Keep);

    internal Task<Problem?> Code(HttpContext context) => Upload(context, AdminPaths.Code, CodeBytesMax, view.KeepCode);

    private async Task<Problem?> Upload(
        HttpContext context, string path, long bytesMax, Func<Sha256Digest, Stream, string, Problem?> keep)
    {
        if (Sha256Digest.ReadName($"{context.GetRouteValue("digest")}") is not { } digest)
        {
            return new Problem(404, Reasons.NotFound, $"The path of this upload must be {path}/ followed by "
                + "its digest as 64 lower-case hexadecimal digits.", Retryable: false);
        }

        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = bytesMax;
        Directory.CreateDirectory(Uploads);
        await using FileStream file = File.Create(Path.Combine(Uploads, $"{Guid.NewGuid():n}.part"), 1 << 17, FileOptions.DeleteOnClose);
        await context.Request.Body.CopyToAsync(file, context.RequestAborted);
        (KeptModel? kept, Problem? problem) = await _store.Ask<KeptModel>(
            () => (new KeptModel($"{digest}"), keep(digest, file, NameOf(context))), context.RequestAborted,
            TimeSpan.FromSeconds(file.Length / StoredBytesPerSecondMin));
        return problem ?? await Tell(context, kept!, AdminJson.Default.KeptModel);
    }

    internal async Task<Problem?> Start(HttpContext context, bool isConcurrent) => await Read(context, AdminJson.Default.RunOrder) is { Settings: { } settings }
        ? await Ask(context, () => (For(context).Start(settings, NameOf(context), out Problem? problem, isConcurrent), problem),
            AdminJson.Default.RunRow)
        : Malformed("The request body must be {\"settings\": \"...\"} with the run's configuration as a string.");

    internal async Task<Problem?> Steer(HttpContext context) => await Read(context, AdminJson.Default.Steering) is { } change
        ? await Ask(context, () => (For(context).Steer(RunOf(context), change, NameOf(context), out Problem? problem), problem),
            AdminJson.Default.Steering)
        : Malformed("The request body must be an object such as {\"uploadsMin\": 2, \"pacing\": {\"isAuto\": true}}.");

    internal Task<Problem?> InstructionRequest(HttpContext context) => Instruct(context, instruction: null);

    internal async Task<Problem?> Instruction(HttpContext context)
    {
        if (await Read(context, AdminJson.Default.RoundInstruction) is not { } instruction)
        {
            return Malformed("The request body must be an object such as {\"round\": 1, \"messages\": [\"{}\"]}.");
        }

        return instruction.Validate() is { } flaw ? Malformed($"The body is invalid: {flaw}.")
            : await Instruct(context, instruction);
    }

    private Task<Problem?> Instruct(HttpContext context, RoundInstruction? instruction) => Ask(
        context, () => (For(context).Instruct(RunOf(context), instruction, out Problem? problem), problem),
        AdminJson.Default.InstructionRequest);

    internal Task<Problem?> Scenario(HttpContext context) =>
        Ask(context, () => (view.Scenario(RunOf(context), out Problem? problem), problem), AdminJson.Default.RunOrder);

    internal async Task<Problem?> Wish(HttpContext context)
    {
        WishOrder? order = await Read(context, AdminJson.Default.WishOrder);
        RunWish? wish = order?.Wish switch { "run" => RunWish.Run, "pause" => RunWish.Pause, "stop" => RunWish.Stop, _ => null };
        var change = new Steering(order?.MembersMin, order?.UploadsMin);
        if (change != Steering.None && wish != RunWish.Run)
        {
            return Malformed("membersMin and uploadsMin can only be set together with {\"wish\": \"run\"}.");
        }

        if (wish is not { } known)
        {
            return Malformed("The request body must be {\"wish\": \"run\"}, {\"wish\": \"pause\"} or {\"wish\": \"stop\"}.");
        }

        async Task<(WishOrder?, Problem?)> ApplyAsync()
        {
            (bool exists, Problem? problem) = change == Steering.None
                ? await For(context).SetWishAsync(RunOf(context), known, NameOf(context))
                : await For(context).ResumeAsync(RunOf(context), change, NameOf(context));
            return (exists ? order : null, problem);
        }

        return await _store.AnswerCommand(context, ApplyAsync, AdminJson.Default.WishOrder);
    }

    /// <summary>
    /// Returns 503 only if the seed node cannot serve requests. Alarms are only warnings and must not cause a load balancer to
    /// remove the seed node. ASP.NET Core's health checks are not used, because they log every probe that finds a warning.
    /// </summary>
    internal async Task<Problem?> Health(HttpContext context)
    {
        bool isToldAll = Peer.Of(context).Identity.May(Operation.Audit);
        SeedStatus status = view.Status();
        if (!status.Store.IsReachable)
        {
            string trouble = isToldAll ? $": {status.Store.Trouble}" : ".";
            return StoreQuestions.Unavailable($"{StoreQuestions.Silence(status.Store)}{trouble} Until it responds, no round is "
                + "committed, and nodes keep training or wait. The seed node retries up to once a second.");
        }

        bool isValid = view.CertificateFlaw() is null;
        context.Response.StatusCode = isValid ? 200 : 503;
        string word = !isValid ? "trouble" : status.Alarms.Count > 0 ? "warning" : "ok";
        RunHealth[]? runs = isToldAll && status.Runs is [_, ..] led
            ? [.. led.Select(run => new RunHealth(run.RunId, run.Phase, run.IsFailing, run.Detail))] : null;
        return await Tell(context, new HealthReport(word, status.Standing, isToldAll ? status.Alarms : []) { Runs = runs }, AdminJson.Default.HealthReport);
    }

    /// <summary>Kestrel does not decode %2F, so that a run name stays one path segment. Decode it here.</summary>
    internal static string RunOf(HttpContext context) =>
        $"{context.GetRouteValue("run")}".Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);

    private static string NameOf(HttpContext context) => Peer.Of(context).Identity.Name;

    internal static Problem NoSuchRun(string? run) =>
        new(404, Reasons.NotFound, $"There is no run named {run}; `fedactors runs` lists the runs.", Retryable: false);

    private static Problem Malformed(string detail) => new(400, Reasons.Malformed, detail, Retryable: false);

    /// <summary>Deserialises the request body. Returns null if it is invalid.</summary>
    internal static async Task<TBody?> Read<TBody>(HttpContext context, JsonTypeInfo<TBody> type)
        where TBody : class
    {
        try
        {
            return await JsonSerializer.DeserializeAsync(context.Request.Body, type, context.RequestAborted);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private Task<Problem?> Ask<TAnswer>(HttpContext context, Func<TAnswer?> ask, JsonTypeInfo<TAnswer> type)
        where TAnswer : class => Ask(context, () => (ask(), (Problem?)null), type);

    private Task<Problem?> Ask<TAnswer>(HttpContext context, Func<(TAnswer? Answer, Problem? Problem)> ask, JsonTypeInfo<TAnswer> type)
        where TAnswer : class => _store.Answer(context, ask, type);

    internal static Task<Problem?> Tell<TAnswer>(HttpContext context, TAnswer answer, JsonTypeInfo<TAnswer> type) =>
        TellBytes(context, JsonSerializer.SerializeToUtf8Bytes(answer, type), "application/json");

    private static async Task<Problem?> TellBytes(HttpContext context, byte[] bytes, string type)
    {
        context.Response.ContentType = type;
        context.Response.ContentLength = bytes.Length;
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.Body.WriteAsync(bytes, context.RequestAborted);
        return null;
    }

    private static int? Number(string? text, int otherwise, int least, int most) =>
        string.IsNullOrEmpty(text) ? otherwise
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= least && number <= most ? number
        : null;
}
