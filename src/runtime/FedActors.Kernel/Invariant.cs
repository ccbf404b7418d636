using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core;

/// <summary>
/// Asserts conditions that only a bug in this program can violate. The conditions are also checked in release builds.
/// </summary>
internal static class Invariant
{
    public static void Require(
        [DoesNotReturnIf(false)] bool condition,
        [CallerArgumentExpression(nameof(condition))] string text = "",
        [CallerMemberName] string member = "")
    {
        if (!condition)
        {
            throw new InvariantBrokenException($"Invariant broken in {member}: {text}");
        }
    }
}

/// <summary>An internal invariant was violated. This is always a bug, never a user error.</summary>
internal sealed class InvariantBrokenException(string message) : Exception(message);

/// <summary>An interpolated message that is formatted only if the condition is false.</summary>
[InterpolatedStringHandler]
internal ref struct MessageUnless
{
    private readonly StringBuilder? _text;

    public MessageUnless(int literalLength, int formattedCount, bool holds, out bool isNeeded)
    {
        isNeeded = !holds;
        _text = isNeeded ? new StringBuilder(literalLength) : null;
    }

    public void AppendLiteral(string value) => _text!.Append(value);

    public void AppendFormatted<T>(T value) => _text!.Append(CultureInfo.InvariantCulture, $"{value}");

    public override string ToString() => _text?.ToString() ?? "";
}
