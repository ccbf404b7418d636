using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace FedActors.Node.Hosting;

/// <summary>
/// Serves health probes at <c>node.probes</c>. Callers are not authenticated, so each response is a single word.
/// </summary>
internal sealed class NodeProbes(WebApplication app) : IAsyncDisposable
{
    /// <exception cref="MalformedInputException">The address is in use or does not belong to this machine.</exception>
    public static async Task<NodeProbes> StartAsync(string address, SeedContact contact, ILogger log)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, SilentLifetime>().AddRoutingCore();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(IPEndPoint.Parse(address));
        });
        WebApplication app = builder.Build();
        app.MapGet("/livez", context => TellAsync(context, isWell: true));
        app.MapGet("/readyz", context => TellAsync(context, contact.Trouble is null));
        var probes = new NodeProbes(app);
        try
        {
            await app.StartAsync();
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            await probes.DisposeAsync();
            throw new MalformedInputException("node.probes", $"cannot listen on {address}: "
                + $"{error.GetBaseException().Message.TrimEnd('.')}. Specify a free port and an address of this machine.");
        }

        log.Event(LogLevel.Information, "probes", $"serving health probes at {app.Urls.Single()}/livez and /readyz",
            ("address", app.Urls.Single()));
        return probes;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private static Task TellAsync(HttpContext context, bool isWell)
    {
        (context.Response.StatusCode, context.Response.ContentType) =
            (isWell ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable, "text/plain");
        return context.Response.WriteAsync(isWell ? "ok" : "not-connected", context.RequestAborted);
    }
}
