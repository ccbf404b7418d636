using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Network.Server;

/// <summary>Serves the page on which people watch a run, to everybody with a certificate of the federation.</summary>
internal sealed class PageEndpoint(IPageSource source)
{
    public void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(AdminPaths.Page, Html).RequireAuthorization(Access.Everyone);
        app.MapGet(AdminPaths.PageData, Data).RequireAuthorization(Access.Everyone);
        app.MapGet(AdminPaths.PageNextRun, NextRun).RequireAuthorization(Access.Operators);
        app.MapGet(AdminPaths.PageReport, Report).RequireAuthorization(Access.Operators);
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
            await context.Refuse(new Problem(400, Reasons.Malformed, "after is the last round that the page has, and heard what its last answer said: whole numbers, 0 or more.", Retryable: false));
            return;
        }

        var asked = new PageQuery(query["show"], query["run"], (int)after, heard, query["measure"]);
        await Tell(context, await source.ReadAsync(Peer.Of(context).Identity, asked, context.RequestAborted), "application/json");
    }

    private async Task NextRun(HttpContext context)
    {
        string settings;
        try
        {
            string? run = context.Request.Query["run"];
            settings = await Task.Run(() => source.NextSettings(run), context.RequestAborted);
        }
        catch (IOException)
        {
            await context.Refuse(new Problem(503, Reasons.StoreUnavailable, "The seed cannot reach its store, which has the run's settings.", Retryable: true));
            return;
        }

        await Tell(context, JsonSerializer.SerializeToUtf8Bytes(new RunOrder(settings), AdminJson.Default.RunOrder), "application/json");
    }

    private async Task Report(HttpContext context)
    {
        byte[]? files;
        try
        {
            string run = context.Request.Query["run"].ToString();
            files = await Task.Run(() => source.Report(run), context.RequestAborted);
        }
        catch (IOException)
        {
            await context.Refuse(
                new Problem(503, Reasons.StoreUnavailable, "The seed cannot reach its store, which has the result.", Retryable: true));
            return;
        }

        await (files is not null ? Tell(context, files, "application/json")
            : context.Refuse(new Problem(404, Reasons.NotFound, "No finished run of analyses has this name.", Retryable: false)));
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

/// <summary>What a seed's page shows. Safe for many threads.</summary>
internal interface IPageSource
{
    /// <summary>The page: HTML that loads nothing but what <see cref="ReadAsync"/> gives.</summary>
    ReadOnlyMemory<byte> Html { get; }

    /// <summary>The page's content security policy, which lets only its own script and style act.</summary>
    string Policy { get; }

    /// <summary>The configuration that the page offers an operator for the next run. Asks the store.</summary>
    /// <param name="run">The run whose settings it repeats; null for the present one of the queue.</param>
    string NextSettings(string? run);

    /// <summary>The report's files by name, as JSON; null unless that is a finished run of analyses. Asks the store.</summary>
    byte[]? Report(string run);

    /// <summary>What the page shows to somebody now, as JSON.</summary>
    /// <param name="who">Who looks: an operator or a seed sees all, a node its own site and what all sites may know.</param>
    Task<byte[]> ReadAsync(PeerIdentity who, PageQuery query, CancellationToken cancellation);
}

/// <summary>What an open page asks for.</summary>
/// <param name="Show">The run that it wants; null, or one that is not led, for the present run of the queue.</param>
/// <param name="Run">The run whose rounds it has; null for none.</param>
/// <param name="After">The last round that it has.</param>
/// <param name="Heard">How much it has heard of sites, as its last answer said.</param>
/// <param name="Measure">By what it draws models; null, or what the run does not have, for what suits the run.</param>
internal sealed record PageQuery(string? Show, string? Run, int After, long Heard, string? Measure);
