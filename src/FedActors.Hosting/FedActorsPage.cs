using FedActors.Export.SitePages;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Hosting;

/// <summary>Shows a federation's page in a program's own web application.</summary>
public static class FedActorsPage
{
    /// <summary>
    /// Maps the page on which people watch the run. It shows what the member's certificate lets it see: a node its own site and how far the run is, a seed all sites.
    /// A node also shows its requests and its log of what left the site, read-only, at <c>site</c> below the path.
    /// Say who may look by <c>RequireAuthorization</c> or <c>AllowAnonymous</c>; until then it answers only users who have signed in.
    /// </summary>
    /// <param name="app">The web application; its services have a node or a seed.</param>
    /// <param name="pattern">The page's path.</param>
    public static IEndpointConventionBuilder MapFedActorsPage(this IEndpointRouteBuilder app, string pattern = "/fedactors")
    {
        MemberPage page = app.ServiceProvider.GetService<MemberPage>()
            ?? throw new InvalidOperationException("This program is no member of a federation yet. Call AddFedActorsNode or AddFedActorsSeed before.");
        RouteGroupBuilder group = app.MapGroup(pattern);
        group.MapGet("/", page.ShowAsync);
        group.MapGet(Network.Admin.AdminPaths.PageData, page.TellAsync);
        group.MapGet(Network.Admin.AdminPaths.PageReport, page.ReportAsync);
        foreach (string path in SitePage.Paths)
        {
            group.MapGet(path, context => page.ShowSiteAsync(context, path));
        }

        return group;
    }
}
