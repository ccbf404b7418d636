using System.Buffers;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FedActors.Federation.Tests.Tasks;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Server;
using FedActors.Network.Wire;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Tests.Operations;

public sealed partial class AccessTests
{
    // A valid request for each operation that can succeed here. The others get "null", and answer with a problem.
    private static readonly Dictionary<string, string> Requests = new()
    {
        ["postRuns"] = """{"settings":"name = queued, data.source = declared, project = heart"}""",
        ["postProjects"] = Heart.ToJson(),
        ["postRunsWish"] = """{"wish":"run"}""",
        ["putRunsCentres"] = """{"round":1,"accuracy":0.75}""",
        ["putStatement"] = "{}",
        ["putCatalogue"] = """{"name":"default","columns":[{"name":"weight","type":"number"}]}""",
    };

    [Fact]
    public void Every_route_declares_what_it_accepts_and_answers() => Assert.All(
        _network.Routes.Where(route => route.Metadata.GetMetadata<IHttpMethodMetadata>() is not null),
        route => Assert.True(route.Metadata.GetMetadata<RouteShape>() is not null, $"{route.DisplayName} needs a RouteShape."));

    /// <summary>The stored rounds have null figures and a loss that is NaN.</summary>
    [Fact]
    public async Task The_OpenAPI_description_is_valid_and_the_answers_of_every_route_fit_it()
    {
        string python = Python.With("openapi_spec_validator");
        JsonNode api = JsonNode.Parse((await Send("ida", "GET", AdminPaths.OpenApi)).Body)!;
        var operations =
            from path in api["paths"]!.AsObject()
            from method in path.Value!.AsObject()
            where method.Key != "head"
            orderby method.Key descending
            select (Path: path.Key, Method: method.Key, Id: (string)method.Value!["operationId"]!);
        (string, string)[] callers = [("olga", "annas"), ("north", "annas"), ("ida", "absent")];
        List<Answer> answers = [];
        foreach ((string path, string method, string id) in operations)
        {
            foreach ((string who, string run) in callers)
            {
                SeedAnswer answer = await Client(who).PassOnAsync(
                    new HttpMethod(method.ToUpperInvariant()),
                    Regex.Replace(path.Replace("{run}", run), @"\{\w+\}", $"{BlobOf(run)}"),
                    method == "get" ? null : Encoding.UTF8.GetBytes(Requests.GetValueOrDefault(id, "null")),
                    TestContext.Current.CancellationToken);
                answers.Add(
                    new(path, method, answer.Status, answer.ContentType?.Split(';')[0], Encoding.UTF8.GetString(answer.Body)));
            }
        }

        // No round is open here, so an upload's answers are written directly.
        string upload = operations.Single(operation => operation.Id == "putUpdates").Path;
        var receipt = new UploadReceipt(new(1), new(2), 1, 0, BlobOf("annas"), 64, DateTimeOffset.UnixEpoch);
        var refusal = new Problem(503, Reasons.NoLeader, "Later.", true, "https://seed-2", 50, 8);
        answers.Add(new(upload, "put", 200, "application/json", TextOf(receipt.Write)));
        answers.Add(new(upload, "put", 503, WirePaths.ProblemType, TextOf(refusal.Write)));

        Assert.All(["\"NaN\"", "\"loss\":null", "urn:fedactors:problem:"],
            text => Assert.Contains(answers, answer => answer.Path != AdminPaths.OpenApi && answer.Body.Contains(text)));
        await ValidateAsync(python, JsonSerializer.Serialize(new { api, answers }, JsonSerializerOptions.Web));
    }

    private static string TextOf(Action<IBufferWriter<byte>> write)
    {
        var written = new ArrayBufferWriter<byte>();
        write(written);
        return Encoding.UTF8.GetString(written.WrittenSpan);
    }

    private static async Task ValidateAsync(string python, string recorded)
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        var start = new ProcessStartInfo(python, [Path.Combine(AppContext.BaseDirectory, "Operations", "check_openapi.py")])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true,
        };
        using Process validator = Process.Start(start)!;
        await validator.StandardInput.WriteAsync(recorded);
        validator.StandardInput.Close();
        string findings = await validator.StandardOutput.ReadToEndAsync(cancellation);
        await validator.WaitForExitAsync(cancellation);
        Assert.True(validator.ExitCode == 0 && findings == "", $"The validator ended with {validator.ExitCode}:\n{findings}");
    }

    private sealed record Answer(string Path, string Method, int Status, string? Media, string Body);
}
