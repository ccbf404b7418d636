using System.Net;
using System.Text;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Stores;
using FedActors.Core.Vectors;
using FedActors.Network.Admin;
using FedActors.Network.Server;
using FedActors.Network.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Tests.Server;

/// <summary>
/// Checks the response of each route for each role. Released nodes, scripts and collectors depend on these responses.
/// </summary>
public sealed class AnswerTests
{
    private const string Digest = "0000000000000000000000000000000000000000000000000000000000000000";

    // Each line has the caller, method and path, then the status, the reason for a refusal, and the methods that a 405 must
    // list.
    private const string Answers = $"""
        hospital-a GET /: 404 not-found
        hospital-a GET /v1/nothing: 404 not-found
        olga GET /v1/status: 200
        seed-1 GET /v1/status: 200
        hospital-a GET /v1/status: 403 wrong-role
        hospital-a DELETE /v1/status: 403 wrong-role
        olga DELETE /v1/status: 405 method-not-allowed GET
        olga GET /v1/members: 200
        olga GET /v1/runs: 200
        olga DELETE /v1/runs: 405 method-not-allowed GET, POST
        hospital-a POST /v1/runs: 403 wrong-role
        olga POST /v1/runs: 400 malformed
        hospital-a GET /v1/runs/run-1/model: 200
        hospital-a GET /v1/runs/run-1/rounds: 403 wrong-role
        hospital-a GET /v1/runs/run-1/centres: 403 wrong-role
        hospital-a PUT /v1/runs/run-1/centres: 400 malformed
        hospital-a POST /v1/runs/run-1/wish: 403 wrong-role
        olga GET /v1/runs/run-1/centres: 200
        olga PUT /v1/runs/run-1/centres: 405 method-not-allowed
        olga POST /v1/runs/run-1/model: 405 method-not-allowed
        olga GET /v1/runs/run-1/wish: 405 method-not-allowed
        olga GET /v1/runs/run-1/rounds/1: 404 not-found
        hospital-a GET /v1/brief: 400 unsupported-version
        hospital-a GET /v1/brief?protocol=10: 200
        hospital-a PUT /v1/brief?protocol=10: 200
        olga GET /v1/brief: 403 wrong-role
        olga PUT /v1/first-models/x: 404 not-found
        olga PUT /v1/first-models/{Digest}: 200
        hospital-a PUT /v1/first-models/{Digest}: 403 wrong-role
        olga GET /v1/first-models/{Digest}: 405 method-not-allowed PUT
        olga GET /metrics: 200
        seed-1 GET /metrics: 200
        hospital-a GET /metrics: 403 wrong-role
        hospital-a GET /healthz: 200
        olga GET /healthz: 200
        olga POST /healthz: 405 method-not-allowed GET
        hospital-a GET /v1/blobs/x: 404 not-found
        hospital-a GET /v1/blobs/{Digest}: 404 unknown-blob
        olga DELETE /v1/blobs/{Digest}: 405 method-not-allowed GET, HEAD
        hospital-a PUT /v1/updates/x: 404 not-found
        hospital-a PUT /v1/updates/1.1.0/{Digest}: 503 no-round
        hospital-a GET /v1/updates/1.1.0/{Digest}: 405 method-not-allowed HEAD, PUT
        olga PUT /v1/updates/1.1.0/{Digest}: 403 wrong-role
        olga GET /v1/updates/1.1.0/{Digest}: 403 wrong-role
        hospital-a GET /v1/session: 400 malformed
        hospital-a POST /v1/session: 405 method-not-allowed GET, CONNECT
        olga GET /v1/session: 403 wrong-role
        seed-1 GET /v1/peer: 400 malformed
        hospital-a GET /v1/peer: 403 wrong-role
        hospital-a GET /v1/cluster?protocol=10: 404 not-found
        olga GET /v1/cluster: 403 wrong-role
        """;

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task Each_address_answers_each_role_and_method_as_it_always_did(string version)
    {
        await using SeedFixture seed = await SeedFixture.Start(view: new EmptyView());
        Dictionary<string, HttpClient> clients = new[] { "hospital-a", "olga", "seed-1" }.ToDictionary(kit => kit, kit => seed.Http(kit, Version.Parse(version)));
        var answers = new List<string>();
        foreach (string line in Answers.Split('\n'))
        {
            string[] asked = line[..line.IndexOf(": ", StringComparison.Ordinal)].Split(' ');
            HttpResponseMessage response = await clients[asked[0]].Ask(new HttpMethod(asked[1]), asked[2]);
            string reason = response.IsSuccessStatusCode ? "" : $" {(await response.Problem()).Reason}";
            string allowed = line.EndsWith("method-not-allowed", StringComparison.Ordinal) || response.Content.Headers.Allow.Count == 0 ? "" : $" {string.Join(", ", response.Content.Headers.Allow)}";
            answers.Add($"{string.Join(' ', asked)}: {(int)response.StatusCode}{reason}{allowed}");
        }

        Assert.Equal(Answers.Split('\n'), answers);
        Assert.All(clients.Values, client => client.Dispose());
    }

    [Fact]
    public async Task A_refusal_has_its_reason_in_a_header_too_and_says_the_same_without_a_body_to_HEAD()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using HttpClient http = seed.Http();
        HttpResponseMessage refused = await http.Get($"/v1/blobs/{Digest}"), head = await http.Ask(HttpMethod.Head, $"/v1/blobs/{Digest}");
        string text = await refused.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.StartsWith("""{"type":"urn:fedactors:problem:unknown-blob","title":"Unknown blob","status":404,"reason":"unknown-blob","detail":""", text, StringComparison.Ordinal);
        Assert.EndsWith(""","retryable":false}""", text, StringComparison.Ordinal);
        Assert.Equal(Headers(refused), Headers(head));
        Assert.Equal(
            ["Cache-Control: no-store", $"Content-Length: {Encoding.UTF8.GetByteCount(text)}", "Content-Type: application/problem+json", "Fedactors-Reason: unknown-blob"], Headers(refused));
        Assert.Empty(await head.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task An_answer_to_an_operator_is_JSON_of_a_stated_length_that_nobody_keeps()
    {
        await using SeedFixture seed = await SeedFixture.Start(view: new EmptyView());
        using HttpClient http = seed.Http("olga");
        foreach (string path in (string[])[AdminPaths.Status, AdminPaths.Runs, AdminPaths.Health])
        {
            HttpResponseMessage response = await http.Get(path);
            int length = (await response.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken)).Length;
            Assert.Equal(["Cache-Control: no-store", $"Content-Length: {length}", "Content-Type: application/json"], Headers(response));
        }
    }

    [Fact]
    public async Task An_update_of_which_nothing_is_here_is_no_refusal()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using HttpClient http = seed.Http();
        HttpResponseMessage response = await http.Ask(HttpMethod.Head, WirePaths.Update(seed.Ask(), default));
        Assert.Equal((HttpStatusCode.NotFound, 0), (response.StatusCode, response.Offset()));
        Assert.Equal(["Upload-Offset: 0"], Headers(response));
        Assert.Empty(seed.Metrics.Refusals);
    }

    [Fact]
    public async Task A_body_that_is_longer_than_orders_may_be_is_refused()
    {
        await using SeedFixture seed = await SeedFixture.Start(new ServerLimits { BodyBytesMax = 100 }, view: new EmptyView());
        using HttpClient http = seed.Http("olga");
        HttpResponseMessage response = await http.PostAsync(AdminPaths.Wish("run-1"), new ByteArrayContent(new byte[101]), TestContext.Current.CancellationToken);
        Assert.Equal((413, Reasons.TooLarge), (await response.Problem() is var problem ? problem.Status : 0, problem.Reason));
    }

    [Fact]
    public async Task Uploads_of_one_identity_under_way_are_bounded()
    {
        await using SeedFixture seed = await SeedFixture.Start(new ServerLimits { UploadsPerIdentityMax = 1 }, ModelShape.Flat(1000));
        using HttpClient http = seed.Http();
        byte[] file = SafetensorsWriter.ToArray(UpdateFiles.Values(seed.Shape));
        Sha256Digest digest = Sha256Digest.Of(UpdateFiles.Values(seed.Shape).Values);
        TaskKey key = seed.Ask();
        using System.Net.Security.SslStream slow = await TlsTests.Connect(seed);
        byte[] head = Encoding.ASCII.GetBytes($"PUT {WirePaths.Update(key, digest)} HTTP/1.1\r\nHost: s\r\nContent-Length: {file.Length}\r\n\r\n");
        await slow.WriteAsync((byte[])[.. head, .. file[..100]], TestContext.Current.CancellationToken);
        await TlsTests.Eventually(() => Task.FromResult(seed.Spool.Peek(new ClientId(0), digest)), body => body is not null);

        Problem problem = await (await http.PutUpdate(key, default, file)).Problem();
        Assert.Equal((429, Reasons.RateLimited, true), (problem.Status, problem.Reason, problem.Retryable));
        Assert.Contains("1 uploads", problem.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_maps_a_route_of_its_own_with_its_policy()
    {
        await using SeedFixture seed = await SeedFixture.Start(routes: app => app.MapGet("/hello", context => context.Response.WriteAsync($"Hello, {Peer.Of(context).Identity.Name}.")).RequireAuthorization(Access.Operators));
        using HttpClient olga = seed.Http("olga"), node = seed.Http();
        Assert.Equal("Hello, olga.", await (await olga.Get("/hello")).Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
        Assert.Equal(Reasons.WrongRole, (await (await node.Get("/hello")).Problem()).Reason);
        Assert.Equal(Reasons.MethodNotAllowed, (await (await olga.Ask(HttpMethod.Delete, "/hello")).Problem()).Reason);
    }

    private static string[] Headers(HttpResponseMessage response) =>
        [.. response.Headers.Concat(response.Content.Headers).Where(header => header.Key != "Date").Select(header => $"{header.Key}: {string.Join(", ", header.Value)}").Order(StringComparer.Ordinal)];
}
