using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Google.Protobuf;
using Shared;

namespace FedActors.Export.Tests.OpenTelemetry;

/// <summary>
/// A minimal OTLP receiver on loopback. It records requests and decodes fields by their numbers in OpenTelemetry's definitions.
/// </summary>
internal sealed class Collector : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly Thread _thread;
    private readonly ConcurrentQueue<(string Signal, byte[] Body)> _taken = new();

    public Collector()
    {
        Address = $"http://127.0.0.1:{FreePorts.Take()}";
        _listener.Prefixes.Add($"{Address}/");
        _listener.Start();
        _thread = new Thread(Serve) { IsBackground = true };
        _thread.Start();
    }

    public string Address { get; }

    public IEnumerable<Span> Spans => Taken("traces", 1, 2, 2).Select(span => new Span(
        Text(span, 5), Convert.ToHexStringLower(Fields(span, 1).Single()), Convert.ToHexStringLower(Fields(span, 2).Single()), Convert.ToHexStringLower(Fields(span, 4).SingleOrDefault([]))));

    public IEnumerable<string> Metrics => Taken("metrics", 1, 2, 2).Select(metric => Text(metric, 1));

    public IEnumerable<string> Logs => Taken("logs", 1, 2, 2, 5).Select(body => Text(body, 1));

    public void Dispose()
    {
        _listener.Close();
        _thread.Join();
    }

    private static string Text(byte[] message, int field) => Encoding.UTF8.GetString(Fields(message, field).Single());

    private static List<byte[]> Fields(byte[] message, int field)
    {
        var found = new List<byte[]>();
        var input = new CodedInputStream(message);
        while (input.ReadTag() is var tag and not 0)
        {
            if (WireFormat.GetTagFieldNumber(tag) == field && WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited)
            {
                found.Add(input.ReadBytes().ToByteArray());
            }
            else
            {
                input.SkipLastField();
            }
        }

        return found;
    }

    private IEnumerable<byte[]> Taken(string signal, params IEnumerable<int> path) => path.Aggregate(
        _taken.Where(request => request.Signal == signal).Select(request => request.Body), (messages, field) => messages.SelectMany(message => Fields(message, field)));

    private void Serve()
    {
        try
        {
            while (true)
            {
                HttpListenerContext request = _listener.GetContext();
                using var body = new MemoryStream();
                request.Request.InputStream.CopyTo(body);
                _taken.Enqueue((request.Request.Url!.Segments[^1], body.ToArray()));
                request.Response.ContentType = "application/x-protobuf";
                request.Response.Close();
            }
        }
        catch (Exception error) when (error is HttpListenerException or ObjectDisposedException)
        {
            // The listener was closed.
        }
    }

    public sealed record Span(string Name, string Trace, string Id, string Parent);
}
