using System.Reflection;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Recognises the usual mistakes of a user's network or loop among its exceptions.</summary>
internal static class UserFault
{
    private const BindingFlags Members =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The patched TorchSharp gives this name to a disposed tensor.</summary>
    public static bool IsOfTensor(ObjectDisposedException error) => error.ObjectName == nameof(Tensor);

    /// <summary>Returns an error that names the fix, or null if the mistake is no usual one.</summary>
    public static ShareableException? Explain(Exception error, Network network) => error switch
    {
        // A DataLoader wraps the exceptions of its workers.
        AggregateException { InnerException: { } first } => first as ShareableException ?? Explain(first, network),
        ObjectDisposedException disposed when IsOfTensor(disposed) => new(AdviseOnDisposed(TorchError.Locate(error), network)),
        _ => null,
    };

    private static string AdviseOnDisposed(string place, Network network)
    {
        object?[] owners = [network.Loop, network.Module, .. network.Module.modules()];
        if (owners.OfType<object>().SelectMany(ListDisposedFields).FirstOrDefault() is { } member)
        {
            // The field of an automatic property has the property's name in angle brackets.
            string name = member.Name.Split('>')[0].TrimStart('<');
            return $"{member.DeclaringType!.Name}.{name} holds a tensor that was disposed with its batch or task{place}. Keep a "
                + "site's tensor with task.State.Save, and call DetachFromDisposeScope() on a constant";
        }

        return $"a tensor is used after its batch or task has disposed it{place}. Keep a running total as a number, as in "
            + "total += loss.item<float>(). To keep a tensor for later batches, call MoveToOuterDisposeScope() on it";
    }

    private static IEnumerable<FieldInfo> ListDisposedFields(object owner)
    {
        for (Type? type = owner.GetType(); type is not null && type.Assembly != typeof(Tensor).Assembly; type = type.BaseType)
        {
            foreach (FieldInfo member in type.GetFields(Members).Where(member => member.FieldType == typeof(Tensor)))
            {
                if (member.GetValue(owner) is Tensor { IsInvalid: true })
                {
                    yield return member;
                }
            }
        }
    }
}
