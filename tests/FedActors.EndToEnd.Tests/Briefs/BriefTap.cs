using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using FedActors.Network.Identity;
using Microsoft.AspNetCore.Http;

namespace FedActors.EndToEnd.Tests.Briefs;

/// <summary>
/// Records the bodies that one site exchanges with a seed node in this process at the route for briefs. It listens to the
/// diagnostics of ASP.NET Core, so neither program knows of it.
/// </summary>
internal sealed class BriefTap : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const string RequestStarted = "Microsoft.AspNetCore.Hosting.HttpRequestIn.Start";

    private readonly ConcurrentBag<IDisposable> _subscriptions = [];
    private readonly ConcurrentQueue<JsonObject> _briefs = new(), _answers = new();
    private readonly int _port;
    private readonly string _site;

    public BriefTap(int port, string site)
    {
        (_port, _site) = (port, site);
        _subscriptions.Add(DiagnosticListener.AllListeners.Subscribe(this));
    }

    public IEnumerable<JsonObject> Briefs => _briefs;

    public IEnumerable<JsonObject> Answers => _answers;

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.AspNetCore")
        {
            _subscriptions.Add(value.Subscribe(this));
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is not { Key: RequestStarted, Value: HttpContext context } || !IsWanted(context))
        {
            return;
        }

        CopyingStream request = new(context.Request.Body), response = new(context.Response.Body);
        (context.Request.Body, context.Response.Body) = (request, response);
        context.Response.OnCompleted(() =>
        {
            if (context.Response.StatusCode == StatusCodes.Status200OK)
            {
                Keep(request.Copy, _answers);
                Keep(response.Copy, _briefs);
            }

            return Task.CompletedTask;
        });
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    public void Dispose()
    {
        foreach (IDisposable subscription in _subscriptions)
        {
            subscription.Dispose();
        }
    }

    private static void Keep(byte[] body, ConcurrentQueue<JsonObject> messages)
    {
        // A site that describes no table sends null.
        if (body.Length > 0)
        {
            messages.Enqueue(JsonNode.Parse(body)?.AsObject() ?? []);
        }
    }

    private bool IsWanted(HttpContext context) => context.Connection.LocalPort == _port && context.Request.Path == "/v1/brief"
        && context.Connection.ClientCertificate is { } certificate && PeerIdentity.Read(certificate)?.Name == _site;
}
