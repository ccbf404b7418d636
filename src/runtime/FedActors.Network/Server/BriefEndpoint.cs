using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FedActors.Network.Server;

/// <summary>Serves the list of concurrent runs, and each run's description, to nodes.</summary>
internal sealed class BriefEndpoint(LaneRouter lanes)
{
    // The maximum size of a node's table description. A description of 60,000 columns, with names of a few words each, takes
    // two megabytes.
    private const int TableBytesMax = 16 << 20;

    // A run announces its first step just after it is listed. If it is slower, the node asks for the step itself.
    private static readonly TimeSpan FirstStepMax = TimeSpan.FromMilliseconds(50);

    // For each node whose requests do not name a run, the session hub that served its last request.
    private readonly ConcurrentDictionary<ClientId, SessionHub> _lastLane = new();

    public async Task<Problem?> ListRuns(HttpContext context)
    {
        string[] known = lanes.Listed;
        (ConcurrentRunList? list, Refusal? refusal) = await lanes.ListAsync(After(context), context.RequestAborted);
        if (list?.Runs.Except(known).ToArray() is [_, ..] added)
        {
            list = list with { Briefs = await FirstStepsAsync(added, Peer.Of(context)) };
        }

        return list is null ? Problem.From(refusal!)
            : await Send(context, JsonSerializer.SerializeToUtf8Bytes(list, AdminJson.Default.ConcurrentRunList));
    }

    public async Task<Problem?> Brief(HttpContext context)
    {
        Peer peer = Peer.Of(context);
        (byte[]? body, int after) = (HttpMethods.IsPut(context.Request.Method) ? await BodyOf(context) : null, After(context));
        string? run = LaneRouter.RunOf(context.Request);
        if (run is { Length: > 0 })
        {
            await lanes.WaitForLeaderAsync(lanes.Queue.UndecidedMax, context.RequestAborted);
        }

        (SessionHub? hub, Refusal? refusal) = lanes.Find(run, peer.Client);
        if (hub is null)
        {
            return Problem.From(refusal!);
        }

        if (run is null && HasChangedLane(peer.Client, hub))
        {
            // The node's message is a reply to a different run's description, so discard it.
            (body, after) = (null, -1);
        }

        (byte[]? brief, Problem? problem) = await hub.Tables!.AnswerAsync(peer.Identity, body, after, context.RequestAborted);
        return brief is null ? problem : await Send(context, brief);
    }

    private async Task<Dictionary<string, JsonElement>> FirstStepsAsync(string[] runs, Peer peer)
    {
        var briefs = new Dictionary<string, JsonElement>();
        Task late = Task.Delay(FirstStepMax);
        foreach (string run in runs)
        {
            if (lanes.Find(run, peer.Client).Hub?.Tables?.AnswerAsync(peer.Identity, null, 0, default) is { } asking
                && await Task.WhenAny(asking, late) == asking && await asking is ({ } brief, _))
            {
                briefs[run] = JsonElement.Parse(brief);
            }
        }

        return briefs;
    }

    private bool HasChangedLane(ClientId node, SessionHub hub)
    {
        SessionHub before = _lastLane.GetValueOrDefault(node, hub);
        _lastLane[node] = hub;
        return before != hub;
    }

    private static int After(HttpContext context) =>
        int.TryParse(context.Request.Query["after"], NumberStyles.None, CultureInfo.InvariantCulture, out int version) ? version
            : -1;

    private static async Task<byte[]> BodyOf(HttpContext context)
    {
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = TableBytesMax;
        var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        return body.ToArray();
    }

    private static async Task<Problem?> Send(HttpContext context, byte[] json)
    {
        context.Response.ContentType = "application/json";
        context.Response.ContentLength = json.Length;
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.Body.WriteAsync(json, context.RequestAborted);
        return null;
    }
}
