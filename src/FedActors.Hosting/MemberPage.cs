using System.Text.Json.Nodes;
using FedActors.Sites.Pages;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FedActors.Hosting;

/// <summary>
/// Serves the dashboard, read-only, in a host program's web application. The member's certificate determines the content: a
/// node sees only its own site.
/// </summary>
internal sealed class MemberPage(MemberStanding standing) : IDisposable
{
    private readonly Lock _gate = new();
    private PeerTransport? _transport;
    private SeedPage? _seeds;
    private SitePage? _site;

    /// <summary>The member's settings, or null until the host has started.</summary>
    public MemberTerms? Terms { get; set; }

    /// <summary>
    /// Serves the dashboard's HTML. The address must end in a slash, because the page loads its data from relative addresses.
    /// </summary>
    public Task ShowAsync(HttpContext context)
    {
        string path = $"{context.Request.PathBase}{context.Request.Path}";
        if (!path.EndsWith('/'))
        {
            context.Response.Redirect($"{path}/");
            return Task.CompletedTask;
        }

        return AnswerAsync(context, AdminPaths.Page);
    }

    public Task TellAsync(HttpContext context) => AnswerAsync(context, $"{AdminPaths.PageData}{context.Request.QueryString}");

    /// <summary>Serves a run's report. The seed node refuses this request if it is made with a node's certificate.</summary>
    public Task ReportAsync(HttpContext context) => AnswerAsync(context, $"{AdminPaths.PageReport}{context.Request.QueryString}");

    /// <summary>
    /// Serves the site's page, the CSV export of the site's log, or the page's version token. These are available only on a
    /// node, not on a seed node.
    /// </summary>
    public async Task ShowSiteAsync(HttpContext context, string path)
    {
        if (await AdmitAsync(context) is null)
        {
            return;
        }

        if (_site is null)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            await context.Response.WriteAsync("This program is a seed node. Only a site's node has a site page.");
        }
        else if (context.Request.Path.Value!.EndsWith('/'))
        {
            // Redirect to the canonical path, because the page's links are relative.
            context.Response.Redirect($"..{path}{context.Request.QueryString}");
        }
        else
        {
            await _site.GetAsync(context, path);
        }
    }

    public void Dispose() => _transport?.Dispose();

    /// <summary>
    /// Returns the dashboard's data source. If the user is not authorised or the member has not started, writes an error
    /// response and returns null.
    /// </summary>
    private async Task<SeedPage?> AdmitAsync(HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        EndpointMetadataCollection? rules = context.Features.Get<IEndpointFeature>()?.Endpoint?.Metadata;
        if (rules?.GetMetadata<IAuthorizeData>() is null && rules?.GetMetadata<IAllowAnonymous>() is null && rules?.GetMetadata<AuthorizationPolicy>() is null && context.User.Identity is not { IsAuthenticated: true })
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            await context.Response.WriteAsync("No access rule is set for this page. Add .RequireAuthorization() to "
                + "MapFedActorsPage, or .AllowAnonymous() to admit everyone who can reach this program.");
            return null;
        }

        SeedPage? seeds = Open();
        if (seeds is null)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await context.Response.WriteAsync("The FedActors node has not started yet. Try again in a moment.");
        }

        return seeds;
    }

    private async Task AnswerAsync(HttpContext context, string target)
    {
        if (await AdmitAsync(context) is not { } seeds)
        {
            return;
        }

        bool isPage = target == AdminPaths.Page;
        SeedAnswer answer = await (isPage ? seeds.ShowAsync(context.RequestAborted) : seeds.AskAsync(HttpMethod.Get, target, null, context.RequestAborted));
        context.Response.StatusCode = answer.Status;
        context.Response.ContentType = answer.ContentType;
        context.Response.Headers.ContentSecurityPolicy = _site is null ? answer.Policy : SitePage.Confine(answer.Policy);
        context.Response.Headers.XContentTypeOptions = "nosniff";
        byte[] body = isPage ? _site is null ? answer.Body : SitePage.WithLink(answer.Body)
            : answer.Status == StatusCodes.Status200OK ? WithoutWishes(answer.Body) : answer.Body;
        await context.Response.Body.WriteAsync(body, context.RequestAborted);
    }

    /// <summary>
    /// Disables the run controls and the download of models and settings. A viewer of the hosted dashboard is not an operator,
    /// even if the program is a seed node.
    /// </summary>
    private static byte[] WithoutWishes(byte[] body)
    {
        JsonObject data = JsonNode.Parse(body)!.AsObject();
        data.Remove("hasModel");
        data.Remove("settings");
        data["mayWish"] = false;
        return System.Text.Encoding.UTF8.GetBytes(data.ToJsonString());
    }

    private SeedPage? Open()
    {
        lock (_gate)
        {
            if (_seeds is null && Terms is { } terms && (standing.Address is { } own ? [own, .. terms.Seeds] : terms.Seeds) is { Count: > 0 } seeds)
            {
                SiteKit kit = SiteKit.Load(terms.Kit);
                _site = terms.Site is { } site ? new SitePage(site, kit.Identity.Name, kit.Identity.Federation, mayDecide: false) : null;
                _transport = new PeerTransport(new SiteCredentials(kit), proxy: SeedProxy.Of(terms.Proxy, Environment.GetEnvironmentVariable));
                _seeds = new SeedPage(_transport, seeds);
            }

            return _seeds;
        }
    }
}
