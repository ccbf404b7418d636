using System.Collections;
using System.Reflection;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Moves the tensors in a batch of a user's loader. The loader may keep its batches, so they are copied.</summary>
internal static class BatchMove
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Returns the batch itself if all its tensors are on the device. Call it inside a dispose scope.</summary>
    /// <exception cref="ShareableException">A collection of the batch cannot be copied.</exception>
    public static TBatch ToDevice<TBatch>(TBatch batch, Device device) => (TBatch)Move(batch, typeof(TBatch), device)!;

    /// <param name="declared">The type that a copy must have.</param>
    private static object? Move(object? part, Type declared, Device device)
    {
        if (!IsElsewhere(part, device))
        {
            return part;
        }

        object copy = part switch
        {
            Tensor tensor => tensor.to(device),
            IEnumerable<KeyValuePair<string, Tensor>> named =>
                named.ToDictionary(each => each.Key, each => each.Value.to(device)),
            IEnumerable<Tensor> listed when part is not Array && declared.IsAssignableFrom(typeof(List<Tensor>)) =>
                listed.Select(tensor => tensor.to(device)).ToList(),
            IDictionary dictionary => MoveValues(dictionary, device),
            IList list => MoveItems(list, device),
            _ => MoveFields(part!, device),
        };
        return declared.IsInstanceOfType(copy) ? copy : throw Uncopyable(part!, device);
    }

    private static bool IsElsewhere(object? part, Device device) => part switch
    {
        null => false,
        Tensor tensor => tensor.device_type != device.type || (device.index >= 0 && tensor.device_index != device.index),
        IEnumerable<KeyValuePair<string, Tensor>> named => named.Any(each => IsElsewhere(each.Value, device)),
        IDictionary dictionary => dictionary.Values.Cast<object?>().Any(value => IsElsewhere(value, device)),
        IReadOnlyCollection<object?> items => items.Any(item => IsElsewhere(item, device)),
        _ => ListFields(part).Any(member => IsElsewhere(member.GetValue(part), device)),
    };

    /// <summary>Only tuples and records are plain data. The compiler gives every record this method.</summary>
    private static FieldInfo[] ListFields(object part) =>
        part is ITuple || part.GetType().GetMethod("PrintMembers", Members) is not null ? part.GetType().GetFields(Members) : [];

    private static object MoveFields(object part, Device device)
    {
        if (ListFields(part) is not [_, ..] members)
        {
            throw Uncopyable(part, device);
        }

        object copy = typeof(object).GetMethod(nameof(MemberwiseClone), Members)!.Invoke(part, null)!;
        foreach (FieldInfo member in members)
        {
            member.SetValue(copy, Move(member.GetValue(part), member.FieldType, device));
        }

        return copy;
    }

    private static IDictionary MoveValues(IDictionary dictionary, Device device)
    {
        Type value = dictionary.GetType().GenericTypeArguments.LastOrDefault() ?? typeof(object);
        var copy = (IDictionary)CreateEmpty(dictionary, device);
        foreach (DictionaryEntry each in dictionary)
        {
            copy[each.Key] = Move(each.Value, value, device);
        }

        return copy;
    }

    private static IList MoveItems(IList list, Device device)
    {
        Type item = list.GetType().GetElementType() ?? list.GetType().GenericTypeArguments.FirstOrDefault() ?? typeof(object);
        var moved = Array.CreateInstance(item, list.Count);
        for (int at = 0; at < list.Count; at++)
        {
            moved.SetValue(Move(list[at], item, device), at);
        }

        return list is Array ? moved : (IList)Activator.CreateInstance(typeof(List<>).MakeGenericType(item), moved)!;
    }

    private static object CreateEmpty(object collection, Device device) =>
        collection.GetType().GetConstructor([])?.Invoke([]) ?? throw Uncopyable(collection, device);

    private static ShareableException Uncopyable(object part, Device device) => new(
        $"task.Batches cannot move a {part.GetType().Name} to {device}. Create its tensors on task.Device in your loader");
}
