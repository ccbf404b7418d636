using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site code</c>: shows the code that a run brings. Nothing is executed.</summary>
internal static class CodeCommand
{
    private const int PreviewCharactersMax = 8000, PagerColumns = 80;

    public static Command Build()
    {
        var name = new Argument<string>("RUN-OR-DIGEST") { Description = "A run, or a prefix of a request's or code's digest." };
        Option<bool> all = Options.Flag("--all", "Show all lines instead of the difference from the last approved version.");
        Option<string?> to = Options.Text("--to", "DIR", "Write the files to this new directory, for your own tools.");
        return new DocumentedCommand(
            "code", "Read the code that a run brings: its files, and what has changed since the last approved version.",
            "fedactors site code heart-2 --kit kits/anna", "fedactors site code 3f9a1c07be52 --to review --kit kits/anna")
        {
            name, all, to,
        }.AtSite((site, parsed) =>
        {
            RequestStatus request = Choose(site, parsed.GetValue(name)!);
            CodeDifference code = site.Review(request.Request!.Code!.Digest, parsed.GetValue(all))
                ?? throw new MalformedInputException(site.State, CodeDifference.Absent);
            string? folder = parsed.GetValue(to);
            if (folder is not null)
            {
                code.Code.ExtractTo(isDurable: true, folder: !Path.Exists(folder) ? Path.GetFullPath(folder)
                    : throw new UsageException($"{folder} already exists; name a new directory with --to."));
            }

            JsonAnswer.Print(parsed, () => Json(code), RequestText.Lines(request)
                .Concat(Lines(code, folder is null ? Source(code) : [$"Written: {folder}"])));
        });
    }

    /// <summary>Returns a request's files, and their changed lines if these are few. A part could be taken for all.</summary>
    public static IEnumerable<string> Preview(SiteRecords site, ParseResult parsed, RequestStatus request)
    {
        long length = 0;
        return request.Request?.Code is not { } brought ? []
            : site.Review(brought.Digest) is not { } code ? [CodeDifference.Absent]
            : Lines(code, code.Lines().All(line => (length += line.Text.Length) <= PreviewCharactersMax)
                ? Source(code) : [$"To read it: {SiteCommand.LineFor(parsed, "code", request)}"]);
    }

    private static IEnumerable<string> Source(CodeDifference code)
    {
        int columns = !Console.IsOutputRedirected && Console.WindowWidth is > 0 and var width ? width - 1 : PagerColumns;
        return code.Lines().SelectMany(line => line.Wrap(columns));
    }

    private static IEnumerable<string> Lines(CodeDifference code, IEnumerable<string> source) =>
        ["", $"{code.Title}:", .. code.Files.Select(file => $"  {file}"), .. source, .. new[] { code.Warning }.OfType<string>()];

    private static RequestStatus Choose(SiteRecords site, string name)
    {
        RequestStatus[] meant = [.. site.Requests().Where(each => each.Request?.Code is { } code
            && (each.Run == name || DecisionCommands.IsPrefix(name, each.Digest)
                || DecisionCommands.IsPrefix(name, code.Digest)))];
        return meant.DistinctBy(each => each.Request!.Code!.Digest).Count() switch
        {
            1 => meant[^1],
            0 => throw new UsageException(SafeText.Line($"no request with code matches '{name}'; `fedactors site pending --all` "
                + "lists the requests.")),
            _ => throw DecisionCommands.Refusal($"'{name}' matches different code; specify a request by its digest.", meant),
        };
    }

    private static JsonObject Json(CodeDifference code) => new JsonObject()
        .And("digest", $"{code.Code.Digest}")
        .And("comparedWith", code.Earlier?.Digest.ToString())
        .And("files", JsonAnswer.List(code.Files, file => new JsonObject()
            .And("name", SafeText.Visible(file.File.Name))
            .And("bytes", file.File.Content.Length)
            .And("digest", $"{file.File.Digest}")
            .And("change", SettingType.Kebab(file.Change))
            .And("unreadable", file.IsUnreadable)
            .And("lines", JsonAnswer.List(file.Lines().Skip(1), line => line.Text))));
}
