using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site pending</c>: describes the requests that await manual approval.</summary>
internal static class PendingCommand
{
    public static Command Build()
    {
        Option<bool> all = Options.Flag("--all", "Also list the requests that are not pending, with their decisions.");
        return new DocumentedCommand(
            "pending", "Show the runs that await this site's approval: who requests them, which data they use, and what would "
                + "be disclosed.",
            "fedactors site pending --kit kits/anna", "fedactors site pending --kit kits/anna --all --json")
        {
            all,
        }.AtSite((site, parsed) =>
        {
            IReadOnlyList<RequestStatus> requests = site.Requests();
            RequestStatus[] current = [.. requests.Where(request => request.IsCurrent)];
            RequestStatus[]? others = parsed.GetValue(all) ? [.. requests.Where(request => !request.IsPending)] : null;
            string? noEffect = site.NoEffect(current);
            JsonAnswer.Print(
                parsed,
                () => new JsonObject()
                    .And("manualApproval", noEffect is null)
                    .And("pending", Json(requests.Where(request => request.IsPending), site))
                    .And("others", others is null ? null : Json(others, site))
                    .And("trusted", site.Trusts() is [_, ..] trusts ? JsonAnswer.List(trusts, TrustCommands.Json) : null),
                Lines(site, parsed, current, others).Concat(site.Trusts().Select(TrustCommands.Line).Append(noEffect)
                    .OfType<string>().SelectMany(note => (string[])["", note])));
        });
    }

    private static JsonArray Json(IEnumerable<RequestStatus> requests, SiteRecords site) =>
        JsonAnswer.List(requests, request => RequestText.Json(request, site));

    private static IEnumerable<string> Lines(
        SiteRecords site, ParseResult parsed, RequestStatus[] current, RequestStatus[]? others)
    {
        IEnumerable<string> pending = current.Where(request => request.IsPending).SelectMany(request => (string[])
        [
            "",
            .. RequestText.Lines(request),
            .. CodeCommand.Preview(site, parsed, request),
            "",
            $"To approve: {SiteCommand.LineFor(parsed, "approve", request)}",
            $"To reject:  {SiteCommand.LineFor(parsed, "reject", request)}",
        ]).Skip(1).DefaultIfEmpty("No request is waiting for a decision.");
        IEnumerable<RequestStatus> listed = others ?? current.Where(request => !request.IsPending);
        return listed.Any() ? [.. pending, "", .. listed.Select(RequestText.Title)] : pending;
    }
}
