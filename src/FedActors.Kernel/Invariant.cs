using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core;

/// <summary>Conditions that only our own bug can break; checked in release builds too.</summary>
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

/// <summary>A condition that the program itself guarantees did not hold: a bug, never a user's mistake.</summary>
internal sealed class InvariantBrokenException(string message) : Exception(message);

/// <summary>A message that is put together only where something does not hold.</summary>
[InterpolatedStringHandler]
internal ref struct MessageUnless
{
    private DefaultInterpolatedStringHandler _text;

    public MessageUnless(int literalLength, int formattedCount, bool holds, out bool isNeeded)
    {
        isNeeded = !holds;
        _text = isNeeded ? new DefaultInterpolatedStringHandler(literalLength, formattedCount) : default;
    }

    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public override string ToString() => _text.ToStringAndClear();
}
