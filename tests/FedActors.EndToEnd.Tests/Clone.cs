using System.Diagnostics;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// A folder that looks like a clone of the repository, for the scripts of tutorials and samples. Its launcher hands short commands
/// to the test process, and the others to a <see cref="WorkerPool"/>, because starting a program costs more than most commands do.
/// </summary>
internal sealed class Clone : IDisposable
{
    // These commands run beside others, or write bytes to the standard output, which Console.SetOut does not redirect.
    private const string OwnProcess = "seed*|node*|up*|*--live*|predict*|audit*|'site log'*";

    // The variables that the scripts set for their commands.
    private static readonly string[] Variables = ["PATH", "FEDACTORS_KIT"];

    // All tests use one path, so that `dotnet run` compiles each sample's generator only once.
    private static readonly DirectoryInfo Folder = Directory.CreateTempSubdirectory("fedactors-test-");

    private static readonly WorkerPool Workers = new();

    private readonly string _calls = Folder.CreateSubdirectory("calls").FullName;

    static Clone() => AppDomain.CurrentDomain.ProcessExit += (_, _) => Workers.Dispose();

    public string Root { get; } = Folder.FullName;

    /// <summary>Whether every command starts a new process, as it does for a user.</summary>
    public bool StartsEveryCommand { get; set; }

    /// <summary>Copies files from the repository.</summary>
    public void Copy(params IEnumerable<string> files)
    {
        foreach (string file in files)
        {
            Folder.CreateSubdirectory(Path.GetDirectoryName(file)!);
            File.Copy(Path.Combine(Cluster.Root, file), Path.Combine(Root, file));
        }
    }

    /// <summary>Runs a bash script and returns its output. Fails at the first command that fails.</summary>
    public async Task<string> RunAsync(string commands)
    {
        string branch = StartsEveryCommand ? "*)" : $"{OwnProcess}) {Workers.Assignments}";
        File.WriteAllText(Path.Combine(Root, "fedactors"), $"""
            #!/usr/bin/env bash
            case "$*" in
              {branch} exec dotnet '{BuiltProgram.PathOf("FedActors.Cli")}' "$@" ;;
            esac
            call="$(mktemp '{_calls}/XXXXXX')"
            printf '%s\0' "$PWD" {string.Join(' ', Variables.Select(name => $"\"${name}\""))} "$@" >"$call"
            mv "$call" "$call.request"
            while [[ -f "$call.request" ]]; do sleep 0.05; done
            cat "$call.errors" >&2
            cat "$call.output"
            exit "$(<"$call.code")"
            """);
        var start = new ProcessStartInfo { WorkingDirectory = Root };
        start.Environment["RunAnalyzers"] = start.Environment["NuGetAudit"] = "false";
        Task<string> script = Tutorial.RunAsync($"chmod +x fedactors\n{commands}", start);
        while (!script.IsCompleted)
        {
            Array.ForEach(Directory.GetFiles(_calls, "*.request"), Answer);
            await Task.Delay(50, TestContext.Current.CancellationToken);
        }

        return await script;
    }

    public void Dispose() => Directory.Delete(Root, recursive: true);

    private static void Answer(string request)
    {
        string[] words = File.ReadAllText(request).Split('\0')[..^1];
        string?[] before = [.. Variables.Select(Environment.GetEnvironmentVariable)];
        SetVariables(words[1..]);
        try
        {
            (int code, string output, string errors) = OperatorCommand.In(words[0], words[(1 + Variables.Length)..]);
            File.WriteAllText(Path.ChangeExtension(request, "output"), output);
            File.WriteAllText(Path.ChangeExtension(request, "errors"), errors);
            File.WriteAllText(Path.ChangeExtension(request, "code"), $"{code}");
        }
        finally
        {
            SetVariables(before);
            File.Delete(request);
        }
    }

    private static void SetVariables(string?[] values)
    {
        foreach ((string name, string? value) in Variables.Zip(values))
        {
            Environment.SetEnvironmentVariable(name, value is "" ? null : value);
        }
    }
}
