using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using FedActors.Core.Projects;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Network.Server;

/// <summary>Describes the mapped routes in OpenAPI 3.1, with their roles and the schemas of their JSON bodies.</summary>
internal static class OpenApi
{
    public static IEnumerable<RouteEndpoint> RoutesOf(IEndpointRouteBuilder app) =>
        app.DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>();

    public static JsonObject Describe(IEnumerable<RouteEndpoint> routes)
    {
        JsonObject paths = [], schemas = [];
        foreach (RouteEndpoint route in routes)
        {
            // OpenAPI has no CONNECT, which only opens the same WebSocket as GET.
            foreach (string method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Except(["CONNECT"]) ?? [])
            {
                string path = route.RoutePattern.RawText!.Replace("*", "", StringComparison.Ordinal);
                (paths[path] ??= new JsonObject())[method.ToLowerInvariant()] = Describe(route, schemas);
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
                ["securitySchemes"] = JsonNode.Parse("""{"kit":{"type":"mutualTLS"}}"""), ["schemas"] = schemas,
            },
        };
    }

    private static JsonObject Describe(RouteEndpoint route, JsonObject schemas)
    {
        RouteShape shape = route.Metadata.GetMetadata<RouteShape>() ?? new(null);
        var operation = new JsonObject
        {
            ["parameters"] = new JsonArray(
            [
                .. route.RoutePattern.Parameters.Select(parameter => Parameter(parameter.Name, "path")),
                .. shape.Query.Select(name => Parameter(name, "query")),
            ]),
            ["responses"] = new JsonObject
            {
                ["2XX"] = Body("Success", shape.Answer, schemas), ["default"] = Body("A refusal (RFC 9457)", null, schemas),
            },
        };
        if (shape.Body is not null)
        {
            operation["requestBody"] = Body("The request", shape.Body, schemas);
        }

        if (route.Metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            operation["security"] = new JsonArray();
        }
        else if (route.Metadata.GetMetadata<AuthorizationPolicy>() is { } policy)
        {
            operation["x-roles"] = new JsonArray([.. Permissions.RolesFor(Access.OperationOf(policy)).Select(PeerUrn.Word)]);
        }

        return operation;
    }

    private static JsonObject Parameter(string name, string place) => new()
    {
        ["name"] = name, ["in"] = place, ["required"] = place == "path", ["schema"] = new JsonObject { ["type"] = "string" },
    };

    private static JsonObject Body(string description, Type? type, JsonObject schemas)
    {
        var body = new JsonObject { ["description"] = description };
        if (type is not null)
        {
            string name = type.GenericTypeArguments is [var item] ? $"{item.Name}List" : type.Name;
            string place = $"#/components/schemas/{name}";

            // The exporter's references are relative to the schema, and OpenAPI's to the document.
            schemas[name] ??= JsonNode.Parse((AdminJson.Default.GetTypeInfo(type) ?? ProjectJson.Default.GetTypeInfo(type)!)
                .GetJsonSchemaAsNode(new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true }).ToJsonString()
                .Replace("\"$ref\":\"#", $"\"$ref\":\"{place}", StringComparison.Ordinal));
            var media = new JsonObject { ["schema"] = new JsonObject { ["$ref"] = place } };
            body["content"] = new JsonObject { ["application/json"] = media };
        }

        return body;
    }
}

/// <summary>The types of a route's JSON response and request, and the names of its query parameters.</summary>
internal sealed record RouteShape(Type? Answer, Type? Body = null, params string[] Query);
