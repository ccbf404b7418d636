using FedActors.Sites.Pages;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Hosting;

/// <summary>Adds a federation's dashboard to your web application.</summary>
public static class FedActorsPage
{
    /// <summary>
    /// Maps the dashboard. Its content depends on the member's certificate: a node shows its own site and the run's progress,
    /// and a seed node shows all sites. A node also shows its requests and its disclosure log, read-only, at the subpath
    /// <c>site</c>. Control access with <c>RequireAuthorization</c> or <c>AllowAnonymous</c>; without either, only
    /// authenticated users are served.
    /// </summary>
    /// <param name="app">The web application, whose services must include a node or a seed node.</param>
    /// <param name="pattern">The dashboard's path.</param>
    public static IEndpointConventionBuilder MapFedActorsPage(this IEndpointRouteBuilder app, string pattern = "/fedactors")
    {
        MemberPage page = app.ServiceProvider.GetService<MemberPage>()
            ?? throw new InvalidOperationException("This program hosts no FedActors node or seed node. Call AddFedActorsNode "
                + "or AddFedActorsSeed first.");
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
