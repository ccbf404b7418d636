using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using FedActors.Sites.Pages;

namespace FedActors.Cli.Page;

/// <summary>
/// Serves the seed node's dashboard on the loopback interface. A browser has neither the federation's root certificates nor the
/// operator's key, so this process makes requests on the browser's behalf. Only the first browser to open the link gets access.
/// With a node's kit, the link opens the site's dashboard, which works without a seed node.
/// </summary>
internal sealed class PageRelay : IDisposable
{
    public static readonly TimeSpan LinkLife = TimeSpan.FromMinutes(5);

    private const int BodyBytesMax = 1 << 20;

    private readonly OneTimeLink _link = new(LinkLife, TimeProvider.System);
    private readonly WebApplication _app;
    private readonly SeedPage _page;
    private readonly SitePage? _site;
    private readonly string? _run;

    private PageRelay(SeedPage page, SitePage? site, int port, string? run)
    {
        (_page, _site, _run) = (page, site, run);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = BodyBytesMax;
            kestrel.Listen(IPAddress.Loopback, port, listen => listen.Protocols = HttpProtocols.Http1);
        });
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    public string Link { get; private set; } = "";

    private string FirstPage => _site is not null ? SitePage.Path : _run is null ? AdminPaths.Page : $"{AdminPaths.Page}?run={Uri.EscapeDataString(_run)}";

    /// <exception cref="MalformedInputException">The port is in use.</exception>
    /// <param name="run">The run that the dashboard shows first, or null for the queue's current run.</param>
    public static PageRelay Start(SeedPage page, SitePage? site, int port, string? run = null)
    {
        var relay = new PageRelay(page, site, port, run);
        try
        {
            relay._app.StartAsync().GetAwaiter().GetResult();
        }
        catch (IOException error)
        {
            throw new MalformedInputException($"port {port}", $"the dashboard cannot listen on this port: {error.Message} "
                + "Specify another port, or omit the option to use a free port.");
        }

        relay.Link = $"http://localhost:{new Uri(relay._app.Urls.Single()).Port}{OneTimeLink.Path}{relay._link.Key}";
        return relay;
    }

    public void Dispose() => _app.DisposeAsync().AsTask().GetAwaiter().GetResult();

    private async Task AnswerAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        string path = request.Path.Value ?? "/", own = $"http://{request.Host}";
        if (request.Host.Host is not ("localhost" or "127.0.0.1") || (request.Headers.Origin is [{ } origin] && origin != own))
        {
            // Reject requests from other web sites, whether by DNS rebinding or by a cross-origin form.
            await RefuseAsync(context, "This dashboard is available only on this machine, through the link that fedactors page "
                + "prints.");
        }
        else if (path.StartsWith(OneTimeLink.Path, StringComparison.Ordinal) && _link.Open(path[OneTimeLink.Path.Length..]) is { } ticket)
        {
            context.Response.Cookies.Append(OneTimeLink.Cookie(request.Host.Port), ticket, new CookieOptions { HttpOnly = true, SameSite = SameSiteMode.Strict, Path = "/" });
            context.Response.Redirect(FirstPage);
        }
        else if (!_link.IsOpen(request.Cookies[OneTimeLink.Cookie(request.Host.Port)]))
        {
            await RefuseAsync(context, "This link has been used or has expired. Run fedactors page to get a new one.");
        }
        else if (path.StartsWith(OneTimeLink.Path, StringComparison.Ordinal))
        {
            // The authorised browser has opened the link again.
            context.Response.Redirect(FirstPage);
        }
        else if (_site is not null && request.Method == "GET" && SitePage.Paths.Contains(path))
        {
            await _site.GetAsync(context, path);
        }
        else if (_site is not null && request.Method == "POST" && path == SitePage.Path)
        {
            await _site.PostAsync(context);
        }
        else if (request.Method == "GET" && path == AdminPaths.Page)
        {
            SeedAnswer shown = await _page.ShowAsync(context.RequestAborted);
            await TellAsync(context, _site is null ? shown : shown with { Body = SitePage.WithLink(shown.Body) });
        }
        else if (request.Method == "GET" && FindDownload(context) is { } download)
        {
            await SendDownloadAsync(context, download);
        }
        else if (IsOfPage(request.Method, path))
        {
            // Forward the undecoded request target, because a run's name can contain any character and must remain one path
            // segment.
            await PassOnAsync(context, context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        }
        else
        {
            await RefuseAsync(context, "Page not found.", 404);
        }
    }

    /// <summary>Returns the seed node's path of a requested report or model file, or null for any other request.</summary>
    private static string? FindDownload(HttpContext context)
    {
        if (context.Request.Path == AdminPaths.PageReport)
        {
            return AdminPaths.Report(context.Request.Query["run"].ToString());
        }

        return context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('/')
            is ["", "v1", "runs", var run, "model.safetensors"] ? AdminPaths.ModelFile(Uri.UnescapeDataString(run)) : null;
    }

    private static bool IsOfPage(string method, string path) => method switch
    {
        "GET" => path is AdminPaths.PageData or AdminPaths.PageNextRun or AdminPaths.Catalogue,
        "POST" => path is AdminPaths.Runs or AdminPaths.StartNow
            || (path.StartsWith($"{AdminPaths.Runs}/", StringComparison.Ordinal) && path.EndsWith("/wish", StringComparison.Ordinal)),
        _ => false,
    };

    private async Task PassOnAsync(HttpContext context, string target)
    {
        byte[]? body = null;
        if (context.Request.Method == "POST")
        {
            var read = new MemoryStream();
            await context.Request.Body.CopyToAsync(read, context.RequestAborted);
            body = read.ToArray();
        }

        await TellAsync(context, await _page.AskAsync(new HttpMethod(context.Request.Method), target, body, context.RequestAborted));
    }

    /// <summary>Streams the body, because it can be too large for memory.</summary>
    private async Task SendDownloadAsync(HttpContext context, string path)
    {
        try
        {
            using HttpResponseMessage answer = await _page.OpenAsync(path, context.RequestAborted);
            context.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
            context.Response.ContentLength = answer.Content.Headers.ContentLength;
            context.Response.Headers.XContentTypeOptions = "nosniff";
            context.Response.Headers.CacheControl = "no-store";
            await answer.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
        }
        catch (Exception error) when (error is NoSeedException or ProblemException or WireException)
        {
            await RefuseAsync(context, error.Message, (error as ProblemException)?.Problem.Status ?? 502);
        }
    }

    private Task RefuseAsync(HttpContext context, string sentence, int status = 403) =>
        TellAsync(context, new SeedAnswer(status, "text/plain; charset=utf-8", null, Encoding.UTF8.GetBytes(sentence)));

    private async Task TellAsync(HttpContext context, SeedAnswer answer)
    {
        context.Response.StatusCode = answer.Status;
        context.Response.ContentType = answer.ContentType;
        context.Response.ContentLength = answer.Body.Length;
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.ContentSecurityPolicy = _site is null ? answer.Policy : SitePage.Confine(answer.Policy);
        context.Response.Headers.XContentTypeOptions = "nosniff";
        await context.Response.Body.WriteAsync(answer.Body, context.RequestAborted);
    }
}

/// <summary>
/// A single-use link. The browser that opens it receives a ticket, in a cookie, that authorises all later requests.
/// Thread-safe.
/// </summary>
internal sealed class OneTimeLink(TimeSpan life, TimeProvider time)
{
    /// <summary>The part of the link's path before the key.</summary>
    public const string Path = "/open/";

    private readonly long _made = time.GetTimestamp();
    private readonly string _ticket = Secret();
    private int _opened;

    public string Key { get; } = Secret();

    /// <summary>
    /// The name of the ticket's cookie. It includes the port, because browsers share cookies between the ports of a host.
    /// </summary>
    public static string Cookie(int? port) => $"fedactors-page-{port}";

    /// <summary>Returns the ticket, or null if the key is wrong or the link has been used or has expired.</summary>
    public string? Open(string key) => IsSame(key, Key) && time.GetElapsedTime(_made) <= life && Interlocked.Exchange(ref _opened, 1) == 0 ? _ticket : null;

    public bool IsOpen(string? ticket) => ticket is not null && _opened == 1 && IsSame(ticket, _ticket);

    private static string Secret() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));

    private static bool IsSame(string given, string own) => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(own));
}
