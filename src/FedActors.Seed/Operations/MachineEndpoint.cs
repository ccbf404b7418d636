using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Operations;

/// <summary>Takes a node's report on its machine. The certificate decides whose report is replaced.</summary>
internal sealed class MachineEndpoint(NodeMachines machines)
{
    public void Map(IEndpointRouteBuilder app) =>
        app.MapPut(AdminPaths.Machine, ProblemAnswers.Handler(Put)).RequireAuthorization(Access.Nodes)
            .WithMetadata(new RouteShape(AdminJson.Default.MachineReceipt, AdminJson.Default.MachineReport));

    private static async Task<MachineReport?> ReadAsync(HttpContext context)
    {
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MachineReport.BytesMax;
        try
        {
            return await JsonSerializer.DeserializeAsync(
                context.Request.Body, AdminJson.Default.MachineReport, context.RequestAborted);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<Problem?> Put(HttpContext context)
    {
        MachineReport? report = await ReadAsync(context);
        if ((report is null ? "expected a JSON object with the key \"software\"" : report.Validate()) is { } flaw)
        {
            return new Problem(400, Reasons.Malformed, $"The report on the machine is invalid: {flaw}.", Retryable: false);
        }

        machines.Hear(Peer.Of(context).Client, report!);
        return await AdminEndpoint.Tell(context, new MachineReceipt(), AdminJson.Default.MachineReceipt);
    }
}
