using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Core.Formats;

/// <summary>
/// The variables of a template. They are its public properties, in snake case: strings, integers, booleans, lists and
/// other models. The attribute keeps them in native and trimmed programs.
/// </summary>
[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)]
internal interface ITemplateModel;
