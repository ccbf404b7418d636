using System.Diagnostics;
using System.Reflection;
using System.Text.RegularExpressions;
using TorchSharp;

namespace FedActors.Torch.Native;

/// <summary>Describes a failure of libtorch or of a user's code in one line, without the stack trace.</summary>
internal static partial class TorchError
{
    /// <summary>Returns the operation that failed and the reason, without a final full stop.</summary>
    public static string Describe(Exception error)
    {
        if (UserCodeError.AdviseOnPackage(error) is { } advice)
        {
            return advice;
        }

        string text = error.Message.ReplaceLineEndings("\n");
        if (ScriptLine().Matches(text) is [.., var innermost])
        {
            return $"`{innermost.Groups[1].Value.Trim()}` failed: {OneLine(text[ScriptReason().Matches(text)[^1].Index..])}";
        }

        StackFrame[] frames = new StackTrace(error).GetFrames();
        string? operation = frames.Select(frame => frame.GetMethod()).TakeWhile(IsOfTorchSharp)
            .FirstOrDefault(method => method is { IsPublic: true, Name: not nameof(torch.CheckForErrors) })?.Name;
        return (operation is null ? "" : $"{operation} failed: ") + OneLine(text) + Locate(error);
    }

    /// <summary>Returns a space and the user's file and line in brackets; nothing if the assembly does not tell them.</summary>
    public static string Locate(Exception error)
    {
        StackFrame? own = new StackTrace(error, fNeedFileInfo: true).GetFrames().FirstOrDefault(frame =>
            frame.GetFileName() is not null && !IsOfTorchSharp(frame.GetMethod())
            && frame.GetMethod()?.DeclaringType?.Namespace?.StartsWith("FedActors.", StringComparison.Ordinal) != true);
        return own is null ? "" : $" ({Path.GetFileName(own.GetFileName())}, line {own.GetFileLineNumber()})";
    }

    private static bool IsOfTorchSharp(MethodBase? method) => method?.DeclaringType?.Assembly == typeof(torch).Assembly;

    private static string OneLine(string text) => text.Trim().Split('\n')[0].Trim().TrimEnd('.');

    // A TorchScript traceback underlines the failing expression of each frame, and ends with the type and text of the error.
    [GeneratedRegex(@"^(.*)\n *~+ <--- HERE", RegexOptions.Multiline)]
    private static partial Regex ScriptLine();

    [GeneratedRegex(@"\A|(?<=^[\w.]*(Error|Exception): )", RegexOptions.Multiline)]
    private static partial Regex ScriptReason();
}
