using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace FedActors.Network.Server;

/// <summary>Describes the mapped routes in OpenAPI 3.1, with their roles and the schemas of their JSON bodies.</summary>
internal static class OpenApi
{
    public static IEnumerable<RouteEndpoint> RoutesOf(IEndpointRouteBuilder app) =>
        app.DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>();

    public static JsonObject Describe(IEnumerable<RouteEndpoint> routes)
    {
        JsonObject paths = [];
        var schemas = new JsonSchemas();
        foreach (RouteEndpoint route in routes)
        {
            // OpenAPI has no CONNECT, which only opens the same WebSocket as GET.
            foreach (string method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Except(["CONNECT"]) ?? [])
            {
                RouteShape shape = route.Metadata.GetMetadata<RouteShape>() ?? new(new RouteBody("*/*"));
                string path = shape.Path ?? route.RoutePattern.RawText!.Replace("*", "", StringComparison.Ordinal);
                JsonObject operation = Describe(method, path, shape, schemas);
                AddAccess(operation, route);
                (paths[path] ??= new JsonObject())[method.ToLowerInvariant()] = operation;
            }
        }

        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = "FedActors seed node", ["version"] = $"{ProtocolVersion.Current}" },
            ["security"] = JsonNode.Parse("""[{"kit":[]}]"""),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["securitySchemes"] = JsonNode.Parse("""{"kit":{"type":"mutualTLS"}}"""), ["schemas"] = schemas.All,
            },
        };
    }

    private static JsonObject Describe(string method, string path, RouteShape shape, JsonSchemas schemas)
    {
        JsonObject Response(string description, params RouteBody[] bodies) =>
            method == "HEAD" || bodies is [] ? new() { ["description"] = description }
            : new() { ["description"] = description, ["content"] = Content(bodies, schemas) };

        var problem = new RouteBody(WirePaths.ProblemType, WireJson.ContractOf<Problem>());
        JsonObject responses = shape.Answer is null ? new() { ["101"] = Response("A WebSocket") }
            : new() { ["2XX"] = Response("Success", shape.Answer) };
        if (shape.AnswersIfUnavailable)
        {
            responses["503"] = Response("Unavailable", shape.Answer!, problem);
        }

        responses["default"] = Response("A refusal (RFC 9457)", problem);
        var operation = new JsonObject
        {
            ["operationId"] = IdOf(method, path),
            ["parameters"] = new JsonArray(
            [
                .. RoutePatternFactory.Parse(path).Parameters.Select(parameter => Parameter(parameter.Name, "path")),
                .. shape.Query.Select(name => Parameter(name, "query")),
            ]),
            ["responses"] = responses,
        };
        if (shape.Body is not null && method is "POST" or "PUT")
        {
            operation["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Content([shape.Body], schemas) };
        }

        return operation;
    }

    private static void AddAccess(JsonObject operation, RouteEndpoint route)
    {
        if (route.Metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            operation["security"] = new JsonArray();
        }
        else if (route.Metadata.GetMetadata<AuthorizationPolicy>() is { } policy)
        {
            operation["x-roles"] = new JsonArray([.. Permissions.RolesFor(Access.OperationOf(policy)).Select(PeerUrn.Word)]);
        }
    }

    /// <summary>Joins the method and the path's fixed words: <c>GET /v1/runs/{run}/status</c> is <c>getRunsStatus</c>.</summary>
    private static string IdOf(string method, string path) => method.ToLowerInvariant() + string.Concat(
        path.Split(['/', '-', '.'], StringSplitOptions.RemoveEmptyEntries).Where(word => word != "v1" && word[0] != '{')
            .DefaultIfEmpty("root").Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static JsonObject Parameter(string name, string place) => new()
    {
        ["name"] = name, ["in"] = place, ["required"] = place == "path", ["schema"] = new JsonObject { ["type"] = "string" },
    };

    private static JsonObject Content(RouteBody[] bodies, JsonSchemas schemas)
    {
        JsonObject content = [];
        foreach (RouteBody body in bodies)
        {
            content[body.MediaType] =
                body.Contract is null ? [] : new JsonObject { ["schema"] = schemas.ReferenceTo(body.Contract) };
        }

        return content;
    }
}
