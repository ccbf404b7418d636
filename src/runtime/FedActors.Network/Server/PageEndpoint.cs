using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Network.Server;

/// <summary>Serves the dashboard to any holder of a federation certificate.</summary>
internal sealed class PageEndpoint(IPageSource source)
{
    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(AdminPaths.Page, Html).RequireAuthorization(Access.Everyone)
            .WithMetadata(new RouteShape(new RouteBody("text/html")));
        app.MapGet(AdminPaths.PageData, Data).RequireAuthorization(Access.To(Operation.Watch))
            .WithMetadata(new RouteShape(
                RouteBody.AnyObject, null, "show", "run", "after", "heard", "measure", "last", "page", "site"));
        app.MapGet(AdminPaths.PageNextRun, NextRun).RequireAuthorization(Access.To(Operation.Read))
            .WithMetadata(new RouteShape(AdminJson.Default.RunOrder, null, "run"));
        app.MapGet(AdminPaths.PageReport, Report).RequireAuthorization(Access.To(Operation.Read))
            .WithMetadata(new RouteShape(RouteBody.AnyObject, null, "run"));
    }

    private Task Html(HttpContext context)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = source.Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        return Tell(context, source.Html, "text/html; charset=utf-8");
    }

    private async Task Data(HttpContext context)
    {
        IQueryCollection query = context.Request.Query;
        if (!TryRead(query["after"], int.MaxValue, out long after) || !TryRead(query["heard"], long.MaxValue, out long heard))
        {
            await context.Refuse(new Problem(400, Reasons.Malformed, "The query parameters \"after\" (a round number) and "
                + "\"heard\" (the cursor from the previous response) must be whole numbers, 0 or more.",
                Retryable: false));
            return;
        }

        if (!TryRead(query["last"], int.MaxValue, out long last) || !TryRead(query["page"], int.MaxValue, out long page))
        {
            await context.Refuse(new Problem(400, Reasons.Malformed, "The query parameters \"last\" (the timeline's number of "
                + "rounds) and \"page\" (its page of sites) must be whole numbers, 0 or more.", Retryable: false));
            return;
        }

        var asked = new PageQuery(
            query["show"], query["run"], (int)after, heard, query["measure"], new((int)last, (int)page, query["site"]));
        byte[] data;
        try
        {
            data = await source.ReadAsync(Peer.Of(context).Identity, asked, context.RequestAborted);
        }
        catch (IOException)
        {
            await context.Refuse(StoreQuestions.Unavailable("The seed node cannot reach its store to read the projects."));
            return;
        }

        await Tell(context, data, "application/json");
    }

    private async Task NextRun(HttpContext context)
    {
        string settings;
        try
        {
            string? run = context.Request.Query["run"];
            settings = await Task.Run(() => source.NextSettings(Peer.Of(context).Identity, run), context.RequestAborted);
        }
        catch (IOException)
        {
            await context.Refuse(new Problem(503, Reasons.StoreUnavailable, "The seed node cannot reach its store to read the "
                + "run's settings.", Retryable: true));
            return;
        }

        await Tell(context, JsonSerializer.SerializeToUtf8Bytes(new RunOrder(settings), AdminJson.Default.RunOrder), "application/json");
    }

    private async Task Report(HttpContext context)
    {
        RunReport? report;
        try
        {
            string run = context.Request.Query["run"].ToString();
            report = await Task.Run(() => source.Report(Peer.Of(context).Identity, run), context.RequestAborted);
        }
        catch (IOException)
        {
            await context.Refuse(
                new Problem(503, Reasons.StoreUnavailable, "The seed node cannot reach its store to read the "
                    + "result.", Retryable: true));
            return;
        }

        await (report is not null
            ? Tell(context, JsonSerializer.SerializeToUtf8Bytes(report, AdminJson.Default.RunReport), "application/json")
            : context.Refuse(new Problem(404, Reasons.NotFound, "No ended run has this name.", Retryable: false)));
    }

    private static bool TryRead(string? text, long most, out long number)
    {
        number = 0;
        return text is null || (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number <= most);
    }

    private static async Task Tell(HttpContext context, ReadOnlyMemory<byte> body, string type)
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.ContentType = type;
        context.Response.ContentLength = body.Length;
        await context.Response.Body.WriteAsync(body, context.RequestAborted);
    }
}

/// <summary>The content of a seed node's dashboard. Thread-safe.</summary>
internal interface IPageSource
{
    /// <summary>The dashboard's HTML, which loads nothing except the data from <see cref="ReadAsync"/>.</summary>
    ReadOnlyMemory<byte> Html { get; }

    /// <summary>The dashboard's content security policy, which allows only its own script and style.</summary>
    string Policy { get; }

    /// <summary>Returns the configuration that the dashboard proposes for the next run. Reads the store.</summary>
    /// <param name="run">The run whose settings to copy; null for the queue's current run.</param>
    string NextSettings(PeerIdentity who, string? run);

    /// <summary>Returns null unless the run has ended. Reads the store.</summary>
    RunReport? Report(PeerIdentity who, string run);

    /// <summary>Returns the dashboard's current data as JSON.</summary>
    /// <param name="who">
    /// The viewer. A node sees its own site and what all sites share; a researcher sees the runs of their projects.
    /// </param>
    Task<byte[]> ReadAsync(PeerIdentity who, PageQuery query, CancellationToken cancellation);
}

/// <summary>A data request from an open dashboard.</summary>
/// <param name="Show">The run to show. If it is null or not active, the queue's current run is shown.</param>
/// <param name="Run">The run whose rounds the dashboard already has; null for none.</param>
/// <param name="After">The last round that the dashboard already has.</param>
/// <param name="Heard">The position in the stream of site events, as returned in the previous response.</param>
/// <param name="Measure">The measure to plot. If it is null or unavailable, the run's default measure is used.</param>
internal sealed record PageQuery(
    string? Show, string? Run, int After, long Heard, string? Measure, TimelineQuery Timeline = default);

/// <summary>The part of the timeline that a dashboard shows.</summary>
/// <param name="LastRounds">The number of most recent rounds; 0 for the whole run.</param>
/// <param name="Site">A part of the names of the sites to show.</param>
internal readonly record struct TimelineQuery(int LastRounds, int Page, string? Site);
