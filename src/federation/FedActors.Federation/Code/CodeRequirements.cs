using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Nodes;

namespace FedActors.Federation.Code;

/// <param name="Python">The first environment that fits; null if none does, or if the code is not Python.</param>
/// <param name="Declared">What the code requires.</param>
/// <param name="Missing">What the closest environment lacks, in the code's own words, so that it may leave the site.</param>
/// <param name="Details">What each environment lacks, with its path and its installed versions.</param>
internal sealed record RequirementCheck(
    string? Python, IReadOnlyList<string> Declared, IReadOnlyList<string> Missing, IReadOnlyList<string> Details)
{
    /// <summary>The installed versions that differ from the stated ones; empty if a package is missing altogether.</summary>
    public IReadOnlyList<string> OtherVersions { get; init; } = [];

    public bool IsMet => Missing.Count == 0;
}

/// <summary>
/// Compares what Python code requires with installed environments. Each interpreter gets only the requirements, as text, and
/// evaluates them with Python's own libraries. It never sees the code, and installs nothing.
/// </summary>
internal static class CodeRequirements
{
    private const string Interpreter = "a working Python";
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(60);

    public static RequirementCheck Check(CodeArchive code, IReadOnlyList<string> pythons, bool acceptsOtherVersions = false)
    {
        if (code.Entry.Kind is ModelKind.Module or ModelKind.Torchscript)
        {
            return new(null, [], [], []);
        }

        string question = QuestionOf(code);
        List<RequirementCheck> tried = [];
        foreach (RequirementCheck found in pythons.Distinct().Select(python => Ask(python, question)))
        {
            if (found.IsMet)
            {
                return found;
            }

            tried.Add(found);
        }

        RequirementCheck? closest = tried.MinBy(each => (each.Python is null, each.OtherVersions is [], each.Missing.Count));
        if (acceptsOtherVersions && closest is { OtherVersions: not [] })
        {
            return closest with { Missing = [] };
        }

        return new(null, closest?.Declared ?? [], closest?.Missing ?? [Interpreter], [.. tried.SelectMany(each => each.Details)])
        {
            OtherVersions = closest?.OtherVersions ?? [],
        };
    }

    /// <summary>Returns the TOML of a script's PEP 723 block, or null if it has none.</summary>
    public static string? InlineMetadata(string source)
    {
        string[] comments = [.. source.Split('\n').Select(line => line.TrimEnd()).SkipWhile(line => line != "# /// script")
            .TakeWhile(line => line == "#" || line.StartsWith("# ", StringComparison.Ordinal))];
        return Array.LastIndexOf(comments, "# ///") is > 0 and var end
            ? string.Join('\n', comments[1..end].Select(line => line[Math.Min(2, line.Length)..])) : null;
    }

    private static string QuestionOf(CodeArchive code)
    {
        bool isFlower = code.Entry.Kind == ModelKind.Flower;
        string source = Encoding.UTF8.GetString(code.Find(code.Entry.File)!.Content.Span);
        // The trainer supplies fedactors and NVFlare's Client API.
        IEnumerable<string> imports = isFlower ? ["flwr"] : PythonImports.Unconditional(source).Except(
            ["fedactors", "nvflare", .. code.Files.SelectMany(file => file.Name.Split('/')).Select(part => part.Split('.')[0])]);
        return new JsonObject
        {
            ["script"] = isFlower ? null : InlineMetadata(source),
            ["project"] = isFlower ? source : code.Find(RunCode.FlowerProject)?.Text,
            ["imports"] = new JsonArray([.. imports.Select(name => (JsonNode)name)]),
        }.ToJsonString();
    }

    private static RequirementCheck Ask(string python, string question)
    {
        try
        {
            JsonNode? answer = JsonNode.Parse(AnswerAsync(python, question).GetAwaiter().GetResult());
            string[] Texts(string key) => answer?[key] is JsonArray items
                ? [.. items.Select(item => ShownText.OneLine($"{item}", 300, '?'))]
                : throw new JsonException("It is not Python.");
            return new(python, Texts("declared"), Texts("missing"), [.. Texts("details").Select(line => $"{python}: {line}")])
            {
                OtherVersions = Texts("other_versions"),
            };
        }
        catch (Exception error) when (error is Win32Exception or IOException or JsonException or InvalidOperationException
            or TimeoutException)
        {
            return new(null, [], [Interpreter], [$"{python}: it cannot list its packages. {error.Message}"]);
        }
    }

    private static async Task<string> AnswerAsync(string python, string question)
    {
        string script = Path.Combine(AppContext.BaseDirectory, "python", "fedactors", "_requirements.py");
        using Process process = Process.Start(new ProcessStartInfo(python, ["-B", script])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        })!;
        try
        {
            Task<string> output = process.StandardOutput.ReadToEndAsync(), errors = process.StandardError.ReadToEndAsync();
            await Task.WhenAll(process.StandardInput.WriteLineAsync(question), output, errors, process.WaitForExitAsync())
                .WaitAsync(AnswerMax).ConfigureAwait(false);
            return process.ExitCode == 0 ? LastLine(await output) : throw new IOException(LastLine(await errors));
        }
        finally
        {
            process.Kill();
        }

        static string LastLine(string text) => text.TrimEnd().Split('\n')[^1];
    }
}
