using System.ComponentModel.DataAnnotations.Schema;
using System.Reflection;
using Linq = System.Linq.Expressions.Expression;

namespace FedActors.Data.Sql;

/// <summary>A public property or field of a row's type.</summary>
internal sealed record ObjectColumn(string Name, MemberInfo Member, Type Type)
{
    private static readonly Type[] OtherScalars =
        [typeof(DateOnly), typeof(TimeOnly), typeof(DateTimeOffset), typeof(TimeSpan), typeof(Guid)];

    public bool IsSupported => Type.GetTypeCode(PlainType) >= TypeCode.Boolean || OtherScalars.Contains(PlainType);

    public bool IsNumber => !PlainType.IsEnum && Type.GetTypeCode(PlainType) is >= TypeCode.SByte and <= TypeCode.Decimal;

    private Type PlainType => Nullable.GetUnderlyingType(Type) ?? Type;

    /// <summary>Lists the columns of a type, except those with <see cref="NotMappedAttribute"/>.</summary>
    public static ObjectColumn[] ListAll(Type type)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        IEnumerable<Type> owners = type.IsInterface ? type.GetInterfaces().Prepend(type) : [type];
        IEnumerable<(MemberInfo Member, Type Type)> members =
        [
            .. owners.SelectMany(owner => owner.GetProperties(Public))
                .Where(property => property.GetMethod is { IsPublic: true } && property.GetIndexParameters() is [])
                .Select(property => ((MemberInfo)property, property.PropertyType)),
            .. type.GetFields(Public).Select(field => ((MemberInfo)field, field.FieldType)),
        ];
        return
        [
            .. from each in members
               where !each.Member.IsDefined(typeof(NotMappedAttribute))
               let name = each.Member.GetCustomAttribute<ColumnAttribute>()?.Name ?? each.Member.Name
               select new ObjectColumn(name, each.Member, each.Type),
        ];
    }

    /// <summary>Returns the name of a row's type in messages. An anonymous type has none that a user knows.</summary>
    public static string NameType(Type type) => type.IsDefined(typeof(CompilerGeneratedAttribute)) ? "Row" : type.Name;

    /// <summary>Returns every reason why these columns of a type do not form a table.</summary>
    public static IEnumerable<string> Validate(Type type, IReadOnlyList<ObjectColumn> columns)
    {
        if (columns.Count == 0 || type == typeof(string))
        {
            yield return $"{NameType(type)} has no public properties or fields to use as columns.";
        }

        if (type.FullName?.StartsWith("System.ValueTuple`", StringComparison.Ordinal) == true)
        {
            yield return "The names in a tuple do not exist at run time. Use a record or an anonymous type.";
        }

        foreach (ObjectColumn column in columns.Where(column => !column.IsSupported))
        {
            yield return $"{NameType(type)}.{column.Member.Name} has the type {column.Type.Name}; expected a number, text, "
                + "Boolean, enum, date or time. Select the columns into another type, or add [NotMapped].";
        }

        foreach (ObjectColumn[] same in columns.GroupBy(column => Wording.Key(column.Name)).Select(same => same.ToArray()))
        {
            if (same is [var first, var second, ..])
            {
                yield return $"{NameType(type)}.{first.Member.Name} and {second.Member.Name} name the same column. Rename one.";
            }
        }
    }

    /// <summary>Compiles a function that returns the column's value, converted to the given type.</summary>
    public Func<TRow, TValue> CompileGetter<TRow, TValue>()
    {
        System.Linq.Expressions.ParameterExpression row = Linq.Parameter(typeof(TRow));
        return Linq.Lambda<Func<TRow, TValue>>(Linq.Convert(Linq.MakeMemberAccess(row, Member), typeof(TValue)), row).Compile();
    }
}
